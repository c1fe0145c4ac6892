using MiniKube.Machinery.Hosting.Options;
using MiniKube.Node.Kubelet.Configuration;
using MiniKube.Node.Kubelet.Eviction;
using MiniKube.Node.Kubelet.Registration;

namespace MiniKube.Kubelet.Tests;

public sealed class SettingsTests
{
    [Fact]
    public void The_settings_are_shown_as_a_configuration_that_gives_the_same_settings()
    {
        var flags = new KubeletOptions { Kubeconfig = "k" };
        var settings = KubeletSettings.From(
            flags with { MaxPods = 20, ClusterDns = ["10.96.0.10"], ClientCaFile = "ca.crt", EvictionHard = ["nodefs.available<7.5%"] }, "node");
        var shown = KubeletConfiguration.Of(settings);
        Assert.Equal(20, (int)shown["maxPods"]!);
        Assert.False((bool)shown["authentication"]!["anonymous"]!["enabled"]!);

        var again = KubeletSettings.From(new KubeletConfiguration(shown.ToJsonString()).Complete(flags), "node");
        Assert.Equal(settings.ClusterDns, again.ClusterDns);
        Assert.Equal(settings, again with
        {
            ClusterDns = settings.ClusterDns,
            Gates = settings.Gates,
            Labels = settings.Labels,
            Taints = settings.Taints,
            Capacity = settings.Capacity,
            NodeAddresses = settings.NodeAddresses,
            ExternalAddresses = settings.ExternalAddresses,
            Eviction = again.Eviction with { SoftGracePeriods = settings.Eviction.SoftGracePeriods },
            Hardening = again.Hardening with { Tls = settings.Hardening.Tls },
            Reserved = again.Reserved with { Kube = settings.Reserved.Kube, System = settings.Reserved.System },
        });
    }

    [Theory]
    [InlineData("tracing: {}", """{"endpoint":"localhost:4317","samplingRatePerMillion":0}""")]
    [InlineData("tracing: {endpoint: 'otel:80', samplingRatePerMillion: 5}", """{"endpoint":"otel:80","samplingRatePerMillion":5}""")]
    [InlineData("tracing: null", null)]
    public void Tracing_has_the_defaults_of_Kubernetes(string yaml, string? shown) => Assert.Equal(shown, KubeletConfiguration.Of(
        KubeletSettings.From(new KubeletConfiguration(yaml).Complete(new() { Kubeconfig = "k" }), "node"))["tracing"]?.ToJsonString());

    [Fact]
    public void The_addresses_of_the_node_are_spelled_as_the_API_server_requires() => Assert.Equal(["10.0.0.1", "fd00::1"],
        KubeletSettings.From(new KubeletOptions { Kubeconfig = "k", NodeIp = ["::ffff:10.0.0.1", "FD00::1"] }, "node").NodeAddresses);

    [Fact]
    public void Flags_win_over_the_file_and_the_file_over_defaults()
    {
        var file = Path.GetTempFileName();
        File.WriteAllText(file,
            "apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration\nclusterDNS: [10.96.0.10]\nmaxPods: 50\nport: 10260\nnodeStatusUpdateFrequency: 4s\nsyncFrequency: 0s\nauthorization: {mode: Webhook}\n");
        try
        {
            var settings = KubeletSettings.From(new KubeletOptions { Kubeconfig = "k", Config = file, MaxPods = 20 }, "Machine");
            Assert.Equal(("machine", 20, 10260, TimeSpan.FromSeconds(4), "cluster.local"),
                (settings.NodeName, settings.MaxPods, settings.Port, settings.StatusFrequency, settings.ClusterDomain));
            Assert.Equal(["10.96.0.10"], settings.ClusterDns);
        }
        finally
        {
            File.Delete(file);
        }
    }

    [Theory]
    [InlineData("failSwapOn: False\nregisterNode: no")]
    [InlineData("cpuCFSQuota: true\nmemorySwap: {swapBehavior: NoSwap}\nsyncFrequency: 1m0s\nregisterNode: false")]
    [InlineData("<<: {registerNode: Off}")]
    public void A_file_is_read_by_the_rules_of_Kubernetes_and_may_state_defaults(string yaml) =>
        Assert.False(new KubeletConfiguration(yaml).Complete(new KubeletOptions()).RegisterNode);

    [Theory]
    [InlineData("cpuManagerPolicy: static", "cpuManagerPolicy must be none")]
    [InlineData("authentication: {anonymous: {enabled: true}}", "authentication.anonymous.enabled must be false")]
    [InlineData("maxPod: 5\nqosReserved: {A: b}", "maxPod is not supported; qosReserved.A is not supported")]
    [InlineData("clusterDNS: 10.96.0.10", "clusterDNS must be a list")]
    [InlineData("tracing: {endpoint: nowhere}", "tracing.endpoint: Invalid value: \"nowhere\": must be HOST:PORT or dns:///HOST:PORT")]
    [InlineData("tracing: {rate: 1}", "tracing.rate is not supported")]
    [InlineData("cpuCFSQuota: no", "cpuCFSQuota is not supported")]
    [InlineData("syncFrequency: 59s", "syncFrequency is not supported")]
    [InlineData("evictionHard:\n\ta: 1", "error converting YAML to JSON: yaml: line 2: found character that cannot start any token")]
    [InlineData("kind: Pod", "kind must be KubeletConfiguration")]
    public void A_field_that_is_not_honoured_is_refused_by_name(string yaml, string message) =>
        Assert.Equal(message, Assert.Throws<FormatException>(() => new KubeletConfiguration(yaml).Complete(new KubeletOptions())).Message);

    [Fact]
    public void Logs_lie_below_a_root_of_ones_own()
    {
        Assert.Equal("/var/log/pods", KubeletSettings.From(new KubeletOptions { Kubeconfig = "k" }, "m").LogRoot);
        Assert.Equal("/x/logs", KubeletSettings.From(new KubeletOptions { Kubeconfig = "k", RootDir = "/x/" }, "m").LogRoot);
    }

    [Fact]
    public void A_certificate_without_its_key_is_refused() =>
        Assert.Throws<FlagException>(() => KubeletSettings.From(new KubeletOptions { Kubeconfig = "k", TlsCertFile = "c" }, "m"));

    [Theory]
    [InlineData("cpu")]
    [InlineData("cpu=x")]
    public void A_capacity_that_is_none_is_refused(string text) => Assert.Throws<FlagException>(() => NodeFlags.Capacity(text));

    [Theory]
    [InlineData("disk=fast ssd")]
    [InlineData("my disk=ssd")]
    public void A_label_or_taint_that_a_node_cannot_have_is_refused(string pair)
    {
        Assert.Throws<FlagException>(() => NodeFlags.Labels([pair]));
        Assert.Throws<FlagException>(() => NodeFlags.Taints([pair + ":NoSchedule"]));
    }

    [Fact]
    public void Taints_and_labels_are_read()
    {
        var taint = NodeFlags.Taints(["a/b=c:NoSchedule"]).Single();
        Assert.Equal(("a/b", "c", "NoSchedule"), (taint.Key, taint.Value, taint.Effect));
        Assert.Throws<FlagException>(() => NodeFlags.Taints(["a=b:Nope"]));
        Assert.Equal("y", NodeFlags.Labels(["x=y"])["x"]);
    }

    [Fact]
    public void The_node_claims_the_capacity_it_was_given()
    {
        var settings =
            KubeletSettings.From(
                new KubeletOptions
                {
                    Kubeconfig = "k",
                    HostnameOverride = "node-1",
                    Capacity = "cpu=2,memory=4Gi",
                    NodeIp = ["10.89.0.11"],
                }, "m");
        var facts = new MachineFacts { Cpus = 64, MemoryBytes = 1L << 40, DiskBytes = 1L << 40 };
        var status = NodeBuilder.Status(settings, facts, "containerd://1.6.20", [], []);
        Assert.Equal(("2", "4Gi", "110"),
            (status.Capacity!["cpu"].ToString(), status.Capacity["memory"].ToString(), status.Capacity["pods"].ToString()));
        Assert.Equal(["InternalIP", "Hostname"], status.Addresses!.Select(a => a.Type));
        Assert.Equal("node-1", NodeBuilder.Build(settings, facts).Metadata!.Labels!["kubernetes.io/hostname"]);
    }

    [Fact]
    public void A_runtime_without_network_makes_the_node_not_ready_in_kubernetes_words()
    {
        var status = new Cri.StatusResponse { Status = new Cri.RuntimeStatus() };
        status.Status.Conditions.Add(new Cri.RuntimeCondition { Type = "RuntimeReady", Status = true });
        status.Status.Conditions.Add(
            new Cri.RuntimeCondition { Type = "NetworkReady", Reason = "NetworkPluginNotReady", Message = "cni plugin not initialized" });
        var readiness = RuntimeReadiness.From(status, new Cri.VersionResponse { RuntimeName = "containerd", RuntimeVersion = "1.6.20" });
        var ready = NodeConditions.Build(readiness, new NodePressures(false, false, false), [],
            DateTimeOffset.UnixEpoch).Single(c => c.Type == "Ready");
        Assert.Equal(("False", "KubeletNotReady"), (ready.Status, ready.Reason));
        Assert.Equal(
            "container runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady message:cni plugin not initialized",
            ready.Message);
        status.Status.Conditions[1].Status = true;
        Assert.Null(RuntimeReadiness.From(status, new Cri.VersionResponse()).Problem);
    }

    [Fact]
    public void Thresholds_are_amounts_or_shares()
    {
        var thresholds = EvictionThresholds.Parse(["memory.available<100Mi", "nodefs.available<10%"]);
        var room = new NodeRoom(50L << 20, 1L << 30, 50, 100, 1, 1000);
        Assert.Equal(new NodePressures(true, false, false), NodePressures.Judge(room, thresholds));
        Assert.True(NodePressures.Judge(room with { DiskAvailable = 9 }, thresholds).Disk);
        Assert.Throws<FlagException>(() => EvictionThresholds.Parse(["what<1"]));
        var full = room with { MemoryAvailable = 1L << 30, FilesAvailable = 4, FilesTotal = 100 };
        Assert.Equal(new NodePressures(false, false, false, Files: true), NodePressures.Judge(full, EvictionThresholds.Default with
        {
            NodeDisk = default,
            ImageDisk = default,
        }));
        Assert.False(NodePressures.Judge(full with { FilesAvailable = 0, FilesTotal = 0 }, EvictionThresholds.Default).Files);
    }
}
