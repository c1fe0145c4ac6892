using System.Threading.Channels;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Addons.Console.Watching;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Console.Tests;

public sealed class ObjectFeedTests
{
    /// <summary>Times are in seconds, and a failure causes many Events at once.</summary>
    [Fact]
    public void Events_of_the_same_second_are_all_shown_and_none_twice()
    {
        var feed = new ObjectFeed(null!, new OpenPages(), NullLoggerFactory.Instance, TimeProvider.System);
        Assert.Equal(2, feed.Entries(Happened(5, 7)).Count);
        Assert.Single(feed.Entries(Happened(8)));
        Assert.Empty(feed.Entries(Happened(5, 7, 8)));
    }

    [Fact]
    public void An_Event_cannot_be_in_the_future()
    {
        var feed = new ObjectFeed(null!, new OpenPages(), NullLoggerFactory.Instance, TimeProvider.System);
        var events = Channel.CreateUnbounded<Event>();
        events.Writer.TryWrite(
            new Event { Type = "Warning", Metadata = new() { ResourceVersion = "1" }, LastTimestamp = new(DateTimeOffset.MaxValue) });
        Assert.DoesNotContain("9999-12", Assert.Single(feed.Entries(events.Reader)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("kube-system")]
    public void An_Event_shows_its_own_namespace(string? about) => Assert.Equal("[a] Node node-1: is down", TimelineEntry.Of(new Event
    {
        Metadata = new() { Namespace = "a" },
        Type = "Warning",
        Message = "is down",
        InvolvedObject = new() { Kind = "Node", Name = "node-1", Namespace = about },
    })!.Text);

    private static ChannelReader<Event> Happened(params int[] versions)
    {
        var events = Channel.CreateUnbounded<Event>();
        foreach (var version in versions)
            events.Writer.TryWrite(new Event { Type = "Warning", Metadata = new ObjectMeta { ResourceVersion = $"{version}" } });
        return events.Reader;
    }
}
