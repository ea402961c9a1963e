package io.matriarch.engine.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.config.load.ConfigLoader;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InsecureDcsSettingTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    etcd3: {host: a}                                         |
                    etcd3: {host: a, cacert: ca}                             | etcd3.cacert
                    etcd3: {host: a, protocol: https}                        | etcd3.host
                    etcd3: {host: a, protocol: https, cacert: ca}            |
                    etcd3: {host: a, protocol: https, verify: true}          |
                    etcd3: {host: a, protocol: https, verify: false}         |
                    etcd: {url: "https://a", host: b}                        | etcd.url
                    etcd3: {hosts: ["https://a", b], cacert: ca}             | etcd3.cacert
                    etcd3: {srv: example.invalid, cacert: ca}                |
                    consul: {cacert: ca}                                     | consul.cacert
                    consul: {scheme: https, cacert: ca}                      |
                    consul: {url: "http://a", scheme: https, cacert: ca}     | consul.cacert
                    consul: {url: "https://a", cacert: ca}                   |
                    zookeeper: {hosts: a, cacert: ca}                        | zookeeper.cacert
                    zookeeper: {hosts: a, use_ssl: true, cacert: ca}         |
                    zookeeper: {hosts: a, use_ssl: true, cert: me}           | zookeeper.cert
                    zookeeper: {hosts: a, auth_data: {digest: "u:p"}}        | zookeeper.auth_data
                    zookeeper: {hosts: a, cert: me, set_acls: {CN=me: [ALL]}} |
                    """)
    void namesTheSetting(String yaml, String path) {
        LocalConfig config =
                ConfigLoader.loadForCtl(
                                Optional.empty(), ConfigLoader.inline(yaml), Optional.of("demo"))
                        .config();

        assertThat(InsecureDcsSetting.of(config.dcs()).map(InsecureDcsSetting::path))
                .isEqualTo(Optional.ofNullable(path));
    }
}
