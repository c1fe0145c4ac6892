using MiniKube.Addons.Console.Watching;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Console.Tests;

public sealed class TimelineEntryTests
{
    [Theory]
    [InlineData("kube-system", "Startup", 3, false)]
    [InlineData("kube-system", "Startup", 16, true)]
    [InlineData("kube-system", "Liveness", 1, true)]
    [InlineData("default", "Startup", 1, true)]
    public void Only_the_first_startup_probes_of_system_pods_are_left_out(string ns, string probe, int count, bool isShown) =>
        Assert.Equal(isShown, TimelineEntry.Of(new Event
        {
            Metadata = new() { Namespace = ns },
            Type = "Warning",
            Reason = "Unhealthy",
            Message = $"{probe} probe failed: connection refused",
            Count = count,
        }) is not null);
}
