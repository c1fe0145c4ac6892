using System.Text.Json;
using MiniKube.Addons.Console.Watching;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Console.Tests;

public sealed class ShownTextTests
{
    private static readonly string Long = "x" + string.Concat(Enumerable.Repeat("\U0001F600", 100_000));

    [Fact]
    public void The_timeline_keeps_little_of_a_large_Event()
    {
        var entry = TimelineEntry.Of(new Event { Type = "Warning", Message = Long, Source = new() { Component = Long, Host = Long } });
        Assert.InRange(JsonSerializer.Serialize(entry, ConsoleJson.Default.TimelineEntry).Length, 1, 20_000);
    }

    [Fact]
    public void Pages_get_little_of_a_large_status()
    {
        var view = new ObjectsView([NodeView.Of(new() { Status = new() { Conditions = [new() { Type = "Ready", Status = Long }] } })],
            [PodView.Of(new() { Status = new() { Reason = Long, Message = Long } })]);
        Assert.InRange(JsonSerializer.Serialize(view, ConsoleJson.Default.ObjectsView).Length, 1, 20_000);
    }
}
