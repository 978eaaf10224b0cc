(defproject io.apexkv/jepsen.apexkv "0.4.0"
  :description "ApexKV under Jepsen"
  :url "https://jepsen.io"
  :license {:name "MIT", :url "https://opensource.org/license/mit"}
  ;; Runs on a JDK 25, as the Java client does. That is in the local Maven repository after
  ;; ./mvnw -Dfast -pl clients/java -am install
  :dependencies [[org.clojure/clojure "1.12.8"]
                 [jepsen "0.3.17"]
                 [io.etcd/jetcd-core "0.8.7"]
                 [redis.clients/jedis "8.0.2"]]
  ;; ./run disables this profile, and uses the checkout's client.
  :profiles {:provided {:dependencies [[io.apexkv/apexkv-client "0.4.0"]]}}
  :source-paths ["src"]
  :resource-paths ["resources"]
  :test-paths ["test/clojure"]
  :main jepsen.apexkv.cli
  :jvm-opts ["-Xmx4g"
             "-Djava.awt.headless=true"
             "-XX:-OmitStackTraceInFastThrow"
             "--enable-native-access=ALL-UNNAMED"])
