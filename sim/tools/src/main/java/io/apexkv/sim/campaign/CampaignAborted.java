package io.apexkv.sim.campaign;

/** Thrown if a campaign's workers can't continue. The results so far remain valid. */
public final class CampaignAborted extends RuntimeException {

  public CampaignAborted(String message, Throwable cause) {
    super(message, cause);
  }
}
