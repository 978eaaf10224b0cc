module job {
  requires io.apexkv.embedded;
}
