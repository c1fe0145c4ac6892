using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Hosting.Features;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Node.Kubelet.Configuration;
using MiniKube.Node.Kubelet.Images;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests;

/// <summary>The fields of a KubeletConfiguration for CPU periods, restarts, shutdowns, private images and feature gates.</summary>
public sealed class PodSettingsTests
{
    private const string Policy = "imagePullCredentialsVerificationPolicy";
    private const string Allowlist = $"{Policy}: NeverVerifyAllowlistedImages, preloadedImagesVerificationAllowlist";

    [Theory]
    [InlineData("cpuCFSQuotaPeriod: 2s", "cpuCFSQuotaPeriod (--cpu-cfs-quota-period) 2s must be between 1ms and 1sec")]
    [InlineData("crashLoopBackOff: {maxContainerRestartPeriod: 6m}", "(got: 360 seconds) must be set between 1s and 300s")]
    [InlineData("shutdownGracePeriod: 1m, shutdownGracePeriodByPodPriority: [{priority: 0}]", "Cannot specify both")]
    [InlineData("memorySwap: {swapBehavior: UnlimitedSwap}", "memorySwap.swapBehavior \"UnlimitedSwap\" must be one of")]
    [InlineData("memoryThrottlingFactor: 1.5", "must be greater than 0 and less than or equal to 1.0")]
    [InlineData($"{Policy}: Always", "option \"Always\" specified for")]
    [InlineData("preloadedImagesVerificationAllowlist: [a.test/b]", "can't set `preloadedImagesVerificationAllowlist`")]
    [InlineData($"{Allowlist}: ['a.test/b:1']", "neither tag nor digest")]
    [InlineData($"{Allowlist}: ['a.test/*/b']", "not a valid wildcard pattern")]
    public void An_invalid_value_is_refused_in_the_words_of_Kubernetes(string fields, string message) =>
        Assert.Contains(message, Assert.Throws<FlagException>(() => Settings(fields)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("[{priority: high}]")]
    [InlineData("[{priority: 0, seconds: 3}]")]
    [InlineData("[3]")]
    public void A_malformed_shutdown_period_is_refused(string list) =>
        Assert.Throws<FormatException>(() => Settings($"shutdownGracePeriodByPodPriority: {list}"));

    [Theory]
    [InlineData("20s", 10)]
    [InlineData("2s", 2)]
    public void The_first_restart_delay_is_at_most_the_longest(string longest, int first) => Assert.Equal(
        TimeSpan.FromSeconds(first), Settings($"crashLoopBackOff: {{maxContainerRestartPeriod: {longest}}}").Pods.FirstRestartPeriod);

    [Fact]
    public void The_memory_policy_comes_from_the_file() => Assert.Equal(new MemoryPolicy { HasLimitedSwap = true, ThrottlingFactor = 0.8 },
        Settings("memorySwap: {swapBehavior: LimitedSwap}, memoryThrottlingFactor: 0.8").Pods.Memory);

    [Fact]
    public void Shutdown_periods_by_priority_replace_the_default_flags()
    {
        var flags = new KubeletOptions { DefaultFlags = ["shutdown-grace-period"], ShutdownGracePeriod = TimeSpan.FromSeconds(30) };

        var settings = Settings("shutdownGracePeriodByPodPriority: [{priority: 5, shutdownGracePeriodSeconds: 9}]", flags);

        Assert.Equal([new ShutdownPeriod(5, TimeSpan.FromSeconds(9))], settings.Pods.ShutdownPeriods);
        Assert.Equal(9, (long)KubeletConfiguration.Of(settings)["shutdownGracePeriodByPodPriority"]![0]!["shutdownGracePeriodSeconds"]!);
    }

    [Theory]
    [InlineData("500m", 5000)]
    [InlineData("50m", 1000)]
    public void A_quota_is_a_share_of_the_period_but_at_least_a_millisecond(string limit, long quota)
    {
        var limits = new Dictionary<string, Quantity>(StringComparer.Ordinal) { ["cpu"] = new(limit) };
        var container = Container("main") with { Resources = new() { Limits = limits } };

        var ofPod = CgroupLimits.ForPod(Pod(container), cpuPeriod: 10_000);
        var ofContainer = CgroupLimits.ForContainer(Pod(container), container, 1 << 30, cpuPeriod: 10_000);

        Assert.Equal((quota, 10_000), (ofPod.CpuQuotaMicroseconds, ofPod.CpuPeriod));
        Assert.Equal((quota, 10_000), (ofContainer.CpuQuota, ofContainer.CpuPeriod));
    }

    [Theory]
    [InlineData($"{Policy}: NeverVerifyPreloadedImages", 0)]
    [InlineData($"{Policy}: NeverVerify", 0)]
    [InlineData($"{Policy}: AlwaysVerify", 1)]
    [InlineData($"{Allowlist}: ['a.test:5000/*']", 0)]
    [InlineData($"{Allowlist}: ['a.test:5000/team/app']", 0)]
    [InlineData($"{Allowlist}: ['a.test:5000/team']", 1)]
    public async Task A_preloaded_image_is_pulled_once_if_the_policy_asks_for_that(string fields, int pulls)
    {
        await using var world = new WorkerWorld();
        var container = Container("main", "a.test:5000/team/app:1");
        world.Runtime.Images.Add(container.Image!);
        var puller = world.NewPuller(Settings(fields).Pods.Verification);

        await puller.EnsureAsync(Pod(), container, new(), CancellationToken.None);
        await puller.EnsureAsync(Pod() with { Metadata = new() { Uid = "another" } }, container, new(), CancellationToken.None);

        Assert.Equal(pulls, world.Runtime.Calls.Count(call => call.StartsWith("pull ", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("NeverVerify", null)]
    [InlineData("NeverVerifyPreloadedImages", "ErrImageNeverPull")]
    public async Task Only_one_policy_opens_a_private_image_to_all(string policy, string? reason)
    {
        await using var world = new WorkerWorld();
        world.Secret = new() { Data = new Dictionary<string, byte[]> { [".dockercfg"] = """{"a.test":{}}"""u8.ToArray() } };
        var container = Container("main", "a.test/private:1");
        var owner = new Pod { Metadata = new() { Uid = "owner" }, Spec = new() { ImagePullSecrets = [new() { Name = "registry" }] } };
        var puller = world.NewPuller(Settings($"{Policy}: {policy}").Pods.Verification);
        await puller.EnsureAsync(owner, container, new(), CancellationToken.None);

        var refusal = await Record.ExceptionAsync(
            () => puller.EnsureAsync(Pod(), container with { ImagePullPolicy = "Never" }, new(), CancellationToken.None));

        Assert.Equal(reason, ((StartException?)refusal)?.Reason);
    }

    [Fact]
    public void The_flag_overrides_a_feature_gate_of_the_file()
    {
        const string Gates = "featureGates: {ImageVolume: true, ContainerStopSignals: true}";
        var flags = new KubeletOptions { Gates = new() { Settings = ["ContainerStopSignals=false"] } };

        Settings(Gates, flags).Gates.Check(GateReader.Kubelet, NullLoggerFactory.Instance);
        var error = Assert.Throws<FlagException>(() => Settings(Gates).Gates.Check(GateReader.Kubelet, NullLoggerFactory.Instance));

        Assert.EndsWith("ContainerStopSignals to true, feature is not supported by MiniKube", error.Message, StringComparison.Ordinal);
    }

    private static KubeletSettings Settings(string fields, KubeletOptions? flags = null) => KubeletSettings.From(
        new KubeletConfiguration($"{{{fields}}}").Complete((flags ?? new KubeletOptions()) with { Kubeconfig = "k" }), "node");
}
