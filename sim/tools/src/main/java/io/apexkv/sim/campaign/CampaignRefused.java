package io.apexkv.sim.campaign;

/** Thrown if a campaign can't start as requested. The message gives the cause and the remedy. */
public final class CampaignRefused extends RuntimeException {

  public CampaignRefused(String message) {
    super(message);
  }
}
