using MiniKube.Machinery.Hosting.Features;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Hosting.Tests;

/// <summary>Each component judges the gates that it reads.</summary>
public sealed class GateSettingsTests
{
    [Theory]
    [InlineData(GateReader.Kubelet, "RotateKubeletServerCertificate=true", null)]
    [InlineData(GateReader.Kubelet, "RotateKubeletServerCertificate=false", "feature is always enabled in MiniKube")]
    [InlineData(GateReader.Scheduler, "RotateKubeletServerCertificate=false", null)]
    [InlineData(GateReader.Scheduler, "GenericWorkload=true", "feature is not supported by MiniKube")]
    [InlineData(GateReader.Proxy, "GenericWorkload=true", null)]
    [InlineData(GateReader.Proxy, "DynamicResourceAllocation=false", "feature is locked to true")]
    [InlineData(GateReader.ControllerManager, "WatchListClient=false", null)]
    [InlineData(GateReader.ControllerManager, "LoggingAlphaOptions=true", "feature is not supported by MiniKube")]
    public void A_gate_is_accepted_or_refused_by_name(GateReader reader, string setting, string? reason)
    {
        var error = (FlagException?)Record.Exception(() => FeatureSet.Of(reader, [setting]));

        Assert.Equal(reason, error?.Message.Split(", ")[^1]);
    }

    [Theory]
    [InlineData("1.37", "", true)]
    [InlineData("1.37", "HPAScaleToZero=false", false)]
    [InlineData("1.36", "", false)]
    [InlineData("v1.36.0", "", false)]
    [InlineData("kube=1.36", "HPAScaleToZero=true", true)]
    public void The_emulated_release_decides_the_defaults(string release, string setting, bool isEnabled) => Assert.Equal(isEnabled,
        FeatureSet.Of(GateReader.ApiServer, setting.Length > 0 ? [setting] : [], release).IsEnabled(Gates.HPAScaleToZero));

    [Theory]
    [InlineData("1.36.2", "WatchList=true", "--emulated-version must be 1.36 or 1.37")]
    [InlineData("1.35", "WatchList=true", "--emulated-version must be 1.36 or 1.37")]
    [InlineData("1.36", "HPAGeneration=true", "feature is PreAlpha at emulated version 1.36")]
    [InlineData("1.36", "ClusterTrustBundle=true", "feature is not supported by MiniKube")]
    public void What_cannot_be_emulated_is_refused(string release, string setting, string reason) => Assert.Contains(reason,
        Assert.Throws<FlagException>(() => FeatureSet.Of(GateReader.ApiServer, [setting], release)).Message, StringComparison.Ordinal);

    [Fact]
    public void Every_component_accepts_the_defaults_of_Kubernetes()
    {
        var defaults = GateTable.All.Values.Select(gate => $"{gate.Name}={gate.Current.IsOn}").ToList();

        Assert.All(Enum.GetValues<GateReader>(), reader => Assert.True(FeatureSet.Of(reader, defaults).IsEnabled(Gates.HPAGeneration)));
    }
}
