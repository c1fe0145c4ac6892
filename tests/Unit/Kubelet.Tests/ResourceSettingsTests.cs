using System.Text.Json.Nodes;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Node.Kubelet.Configuration;
using MiniKube.Node.Kubelet.Registration;

namespace MiniKube.Kubelet.Tests;

/// <summary>The settings for reservations, evictions, images and hardening.</summary>
public sealed class ResourceSettingsTests
{
    private const long Mi = 1 << 20;

    private static readonly MachineFacts Machine = new() { Cpus = 2, MemoryBytes = 2048 * Mi, DiskBytes = 10_000 * Mi };

    internal static KubeletSettings Of(string flags, string yaml = "")
    {
        string[] arguments = ["--kubeconfig=k", .. flags.Split(' ', StringSplitOptions.RemoveEmptyEntries)];
        var options = FlagBinder.Bind<KubeletOptions>("mk-kubelet", arguments, "MK_KUBELET", _ => null).Options;
        Assert.NotNull(options);
        return KubeletSettings.From(new KubeletConfiguration(yaml).Complete(options), "node");
    }

    [Theory]
    [InlineData("--kube-reserved=memory=300Mi,cpu=500m,ephemeral-storage=1000Mi", 1748, 1536)]
    [InlineData("--system-reserved=memory=300Mi,cpu=0.5,ephemeral-storage=1000Mi", 1748, 1536)]
    [InlineData("--kube-reserved=memory=100Mi,cpu=500m --system-reserved=memory=200Mi,ephemeral-storage=1000Mi", 1748, 1536)]
    [InlineData("--kube-reserved=memory=300Mi,cpu=500m,ephemeral-storage=1000Mi --enforce-node-allocatable=none", 2048, 2048)]
    public void Reservations_lower_what_is_allocatable_and_the_limits_of_all_pods(string flags, long limit, long shares)
    {
        var allocatable = NodeBuilder.Allocatable(Of(flags), Machine);
        Assert.Equal((1648 * Mi, 1500L, 8000 * Mi),
            (allocatable["memory"].Value, allocatable["cpu"].MilliValue, allocatable["ephemeral-storage"].Value));
        Assert.Equal(new CgroupLimits(shares, null, limit * Mi, 5), NodeBuilder.PodLimits(Of(flags), Machine, 5));
    }

    [Fact]
    public void A_reservation_also_lowers_a_capacity_that_was_set() => Assert.Equal(
        724 * Mi, NodeBuilder.Allocatable(Of("--capacity=memory=1Gi --kube-reserved=memory=300Mi"), Machine)["memory"].Value);

    [Theory]
    [InlineData("memory=2000Mi")]
    [InlineData("cpu=3")]
    public void A_reservation_must_leave_something_for_pods(string reserved) =>
        Assert.Throws<FlagException>(() => NodeBuilder.Allocatable(Of($"--kube-reserved={reserved}"), Machine));

    [Theory]
    [InlineData(1000, 8192)]
    [InlineData(30_000, 2768)]
    public void Pods_leave_the_reserved_process_ids(long reserved, long left) =>
        Assert.Equal(left, PidLimits.Of(32768, 200_000, 1, reserved).AllPods);

    [Theory]
    [InlineData("--kube-reserved=gpu=1", "cannot reserve \"gpu\" resource")]
    [InlineData("--system-reserved=memory=-1Gi", "cannot be negative")]
    [InlineData("--system-reserved=memory=much", "failed to parse quantity")]
    [InlineData("--kube-reserved=memory", "must be resource=quantity")]
    [InlineData("--enforce-node-allocatable=pods,kube-reserved", "\"pods,kube-reserved\" is not supported")]
    [InlineData("--eviction-soft=memory.available<1Gi", "grace period must be specified for the soft eviction threshold memory.available")]
    [InlineData("--eviction-soft=disk<1Gi", "unsupported eviction signal disk")]
    [InlineData("--eviction-soft-grace-period=memory.available=-1s", "must be signal=duration")]
    [InlineData("--eviction-minimum-reclaim=nodefs.available=-1", "--eviction-minimum-reclaim")]
    [InlineData("--image-gc-high-threshold=101", "must be between 0 and 100")]
    [InlineData("--image-gc-high-threshold=80", "80 must be less than imageGCHighThresholdPercent")]
    [InlineData("--allowed-unsafe-sysctls=vm.swappiness", "not known to be namespaced")]
    [InlineData("--allowed-unsafe-sysctls=kernel.*", "not known to be namespaced")]
    [InlineData("--allowed-unsafe-sysctls=net.*.mtu", "match regex")]
    [InlineData("--tls-min-version=1.3", "unknown tls version")]
    [InlineData("--event-qps=-1", "must not be a negative number")]
    [InlineData("--read-only-port=10255", "--read-only-port must be 0")]
    [InlineData("--anonymous-auth=true", "--anonymous-auth must be false")]
    [InlineData("--authorization-mode=AlwaysAllow", "--authorization-mode must be Webhook")]
    public void An_invalid_flag_is_refused(string flags, string message) =>
        Assert.Contains(message, Assert.Throws<FlagException>(() => Of(flags)).Message, StringComparison.Ordinal);

    [Fact]
    public void The_defaults_are_those_of_Kubernetes() => AssertShown(Of("--read-only-port=0 --anonymous-auth=false"), """
        {"evictionHard": {"memory.available": "104857600", "nodefs.available": "10%", "nodefs.inodesFree": "5%",
           "imagefs.available": "15%", "imagefs.inodesFree": "5%"},
         "evictionPressureTransitionPeriod": "5m0s", "imageGCHighThresholdPercent": 85, "imageGCLowThresholdPercent": 80,
         "imageMinimumGCAge": "2m0s", "enforceNodeAllocatable": ["pods"], "streamingConnectionIdleTimeout": "4h0m0s"}
        """);

    [Fact]
    public void The_fields_of_a_file_are_shown_as_they_were_given()
    {
        const string Fields = """
            {"kubeReserved": {"cpu": "200m", "pid": "100"}, "systemReserved": {"memory": "1Gi"}, "enforceNodeAllocatable": ["none"],
             "evictionHard": {"pid.available": "10%"}, "evictionSoft": {"nodefs.available": "20%"},
             "evictionSoftGracePeriod": {"nodefs.available": "1m30s"}, "evictionMaxPodGracePeriod": 60,
             "evictionMinimumReclaim": {"nodefs.available": "5%"}, "evictionPressureTransitionPeriod": "30s",
             "imageGCHighThresholdPercent": 70, "imageGCLowThresholdPercent": 50, "imageMinimumGCAge": "10s", "imageMaximumGCAge": "20s",
             "allowedUnsafeSysctls": ["kernel.msg*"], "seccompDefault": true, "streamingConnectionIdleTimeout": "5m0s",
             "tlsMinVersion": "VersionTLS12", "tlsCipherSuites": ["TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"],
             "makeIPTablesUtilChains": true, "eventRecordQPS": 5, "eventBurst": 10}
            """;
        AssertShown(Of("", Fields), Fields);
    }

    [Theory]
    [InlineData("", true, "10%")]
    [InlineData("", false, null)]
    [InlineData("--eviction-hard=memory.available<5%", true, null)]
    public void The_thresholds_of_a_file_can_be_merged_with_the_defaults(string flags, bool merges, string? disk)
    {
        var thresholds = Of(flags, $"evictionHard: {{memory.available: 5%}}\nmergeDefaultEvictionSettings: {merges}").Thresholds;
        Assert.Equal(("5%", disk), (thresholds.Memory.Text, thresholds.NodeDisk.Text));
    }

    [Fact]
    public void Protected_kernel_defaults_are_checked()
    {
        var sysctls = Directory.CreateTempSubdirectory("mk-kubelet-test-");
        try
        {
            var file = Path.Combine(sysctls.CreateSubdirectory("kernel").FullName, "panic");
            File.WriteAllText(file, "10\n");
            KernelDefaults.Require(sysctls.FullName);
            File.WriteAllText(file, "0\n");
            Assert.Equal("--protect-kernel-defaults: invalid kernel flag: kernel/panic, expected value: 10, actual value: 0",
                Assert.Throws<FlagException>(() => KernelDefaults.Require(sysctls.FullName)).Message);
        }
        finally
        {
            sysctls.Delete(recursive: true);
        }
    }

    private static void AssertShown(KubeletSettings settings, string fields)
    {
        var shown = KubeletConfiguration.Of(settings);
        Assert.All(JsonNode.Parse(fields)!.AsObject(),
            field => Assert.Equal(field.Value!.ToJsonString(), shown[field.Key]?.ToJsonString()));
    }
}
