using MiniKube.Addons.Dns.Wire;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Dns.Tests;

public sealed class ClusterRecordsTests
{
    [Theory]
    [InlineData("kubernetes.default.svc.cluster.local", RecordType.A, "NoError | 10.96.0.1")]
    [InlineData("kubernetes.default.svc.cluster.local", RecordType.AAAA, "NoError")]
    [InlineData("_https._tcp.kubernetes.default.svc.cluster.local", RecordType.SRV,
        "NoError | 100 443 kubernetes.default.svc.cluster.local")]
    [InlineData("kubernetes.default.svc.cluster.local", RecordType.SRV, "NoError | 100 443 kubernetes.default.svc.cluster.local")]
    [InlineData("_tcp.kubernetes.default.svc.cluster.local", RecordType.SRV, "NoError")]
    [InlineData("1.0.96.10.in-addr.arpa", RecordType.PTR, "NoError | kubernetes.default.svc.cluster.local")]
    [InlineData("dual.default.svc.cluster.local", RecordType.AAAA, "NoError | fd00::7")]
    [InlineData("7.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.d.f.ip6.arpa", RecordType.PTR,
        "NoError | dual.default.svc.cluster.local")]
    [InlineData("nothing.default.svc.cluster.local", RecordType.A, "NXDomain")]
    [InlineData("kubernetes.default.svc.cluster.local.shop.svc.cluster.local", RecordType.A, "NXDomain")]
    public void Service_has_the_records_of_its_cluster_address(string name, RecordType type, string answer) =>
        Assert.Equal(answer, SmallCluster.Records.Ask(name, type));

    [Theory]
    [InlineData("db.shop.svc.cluster.local", RecordType.A, "NoError | 10.244.1.2 | 10.244.2.3 | 10.244.3.9")]
    [InlineData("db-1.db.shop.svc.cluster.local", RecordType.A, "NoError | 10.244.2.3")]
    [InlineData("10-244-3-9.db.shop.svc.cluster.local", RecordType.A, "NoError | 10.244.3.9")]
    [InlineData("10-244-2-4.db.shop.svc.cluster.local", RecordType.A, "NXDomain")]
    [InlineData("_sql._tcp.db.shop.svc.cluster.local", RecordType.SRV,
        "NoError | 33 5432 db-0.db.shop.svc.cluster.local | 33 5432 db-1.db.shop.svc.cluster.local | 33 5432 10-244-3-9.db.shop.svc.cluster.local")]
    [InlineData("db.shop.svc.cluster.local", RecordType.SRV,
        "NoError | 33 5432 db-0.db.shop.svc.cluster.local | 33 5432 db-1.db.shop.svc.cluster.local"
        + " | 33 5432 10-244-3-9.db.shop.svc.cluster.local")]
    [InlineData("db-1.db.shop.svc.cluster.local", RecordType.SRV, "NoError | 100 5432 db-1.db.shop.svc.cluster.local")]
    [InlineData("2.1.244.10.in-addr.arpa", RecordType.PTR, "NoError | db-0.db.shop.svc.cluster.local")]
    [InlineData("starting.shop.svc.cluster.local", RecordType.A, "NXDomain")]
    public void Headless_service_has_the_records_of_its_ready_endpoints(string name, RecordType type, string answer) =>
        Assert.Equal(answer, SmallCluster.Records.Ask(name, type));

    [Theory]
    [InlineData("site.shop.svc.cluster.local", "NoError | www.example.com")]
    [InlineData("api.shop.svc.cluster.local", "NoError | kubernetes.default.svc.cluster.local | 10.96.0.1")]
    [InlineData("ring-a.shop.svc.cluster.local", "ServFail")]
    public void External_name_is_an_alias(string name, string answer) => Assert.Equal(answer, SmallCluster.Records.Ask(name, RecordType.A));

    [Fact]
    public void External_name_with_a_label_that_is_too_long_replaces_the_old_one()
    {
        var changed = SmallCluster.Records.With("site.shop", SmallCluster.Of(SmallCluster.External("site", new string('a', 64) + ".example.com")));
        Assert.Equal("NXDomain", changed.Ask("site.shop.svc.cluster.local", RecordType.A));
    }

    [Theory]
    [InlineData("cluster.local", RecordType.SOA, "NoError | ns.dns.cluster.local")]
    [InlineData("cluster.local", RecordType.A, "NoError")]
    [InlineData("dns-version.cluster.local", RecordType.TXT, "NoError | 1.1.0")]
    [InlineData("svc.cluster.local", RecordType.A, "NoError")]
    [InlineData("shop.svc.cluster.local", RecordType.A, "NoError")]
    [InlineData("empty.svc.cluster.local", RecordType.A, "NXDomain")]
    [InlineData("10-244-1-7.default.pod.cluster.local", RecordType.A, "NoError | 10.244.1.7")]
    [InlineData("web.default.pod.cluster.local", RecordType.A, "NXDomain")]
    [InlineData("www.example.com", RecordType.A, "not of the cluster")]
    [InlineData("notcluster.local", RecordType.A, "not of the cluster")]
    [InlineData("9.9.9.9.in-addr.arpa", RecordType.PTR, "not of the cluster")]
    public void Other_names(string name, RecordType type, string answer) => Assert.Equal(answer, SmallCluster.Records.Ask(name, type));

    [Fact]
    public void Empty_answers_say_how_long_they_are_valid()
    {
        foreach (var name in new[] { "svc.cluster.local", "nothing.default.svc.cluster.local" })
            Assert.Equal(RecordType.SOA, SmallCluster.Records.Find(name, RecordType.A)!.Authority?.Type);
    }

    [Fact]
    public void Targets_come_with_their_addresses() => Assert.Equal(3,
        SmallCluster.Records.Find("_sql._tcp.db.shop.svc.cluster.local", RecordType.SRV)!.Additional.Count(r => r.Type == RecordType.A));

    [Fact]
    public void Deleted_service_leaves_nothing()
    {
        var moved = SmallCluster.Of(SmallCluster.ClusterIp("kubernetes", ["10.96.0.2"], new ServicePort { Port = 443 }));
        var changed = SmallCluster.Records.With("kubernetes.default", moved);
        Assert.Equal("not of the cluster", changed.Ask("1.0.96.10.in-addr.arpa", RecordType.PTR));
        Assert.Equal("NoError | 10.96.0.2", changed.Ask("kubernetes.default.svc.cluster.local", RecordType.A));
        var deleted = changed.With("kubernetes.default", null);
        Assert.Equal("not of the cluster", deleted.Ask("2.0.96.10.in-addr.arpa", RecordType.PTR));
        Assert.Equal("NXDomain", deleted.Ask("kubernetes.default.svc.cluster.local", RecordType.A));
    }
}
