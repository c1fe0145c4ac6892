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
    [InlineData(GateReader.Scheduler, "GangScheduling=true", "feature is not supported by MiniKube")]
    [InlineData(GateReader.Proxy, "GangScheduling=true", null)]
    [InlineData(GateReader.Proxy, "SidecarContainers=false", "feature is locked to true")]
    [InlineData(GateReader.ControllerManager, "WatchListClient=false", null)]
    [InlineData(GateReader.ControllerManager, "LoggingAlphaOptions=true", "feature is not supported by MiniKube")]
    public void A_gate_is_accepted_or_refused_by_name(GateReader reader, string setting, string? reason)
    {
        var error = (FlagException?)Record.Exception(() => GateSettings.Read([setting], reader));

        Assert.Equal(reason, error?.Message.Split(", ")[^1]);
    }

    [Fact]
    public void Every_component_accepts_the_defaults_of_Kubernetes()
    {
        var defaults = GateTable.All.Values.Select(gate => $"{gate.Name}={gate.Current.IsOn}").ToList();

        Assert.All(Enum.GetValues<GateReader>(), reader => Assert.Equal(defaults.Count, GateSettings.Read(defaults, reader).Count));
    }
}
