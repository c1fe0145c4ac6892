using System.Globalization;
using System.Text.Json;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.Addons.Console.Watching;

/// <summary>Shows nodes, pods and Services, and adds Events to the timeline. Without an API server the last known state stays.</summary>
internal sealed class ObjectFeed(KubeClient client, OpenPages pages, ILoggerFactory logs, TimeProvider time)
{
    private const int MaxNewEvents = 200;

    /// <summary>A rollout changes many objects at once, which is one update of the page.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(300);

    /// <summary>The version of the latest Event in the timeline. Events are listed again whenever a page is opened after a while. Their
    /// times do not tell them apart, because they are in seconds.</summary>
    private ulong _latestEvent;

    private volatile ObjectsView _latest = new([], [], 0);

    /// <summary>The addresses of simulated nodes may belong to other machines, so they are left out, and nothing connects to them.
    /// </summary>
    public bool HasSimulatedNodes { get; init; }

    /// <summary>What the pages show.</summary>
    public ObjectsView Latest => _latest;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var changed = Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
        var events = Channel.CreateBounded<Event>(new BoundedChannelOptions(MaxNewEvents) { FullMode = BoundedChannelFullMode.DropOldest });
        var informers = new InformerFactory(client, logs, time);
        var (nodes, pods) = (informers.For<Node>(), informers.For<Pod>());
        var (services, slices) = (informers.For<Service>(), informers.For<EndpointSlice>());
        void Changed() => changed.Writer.TryWrite(true);
        void Happened(Event happened)
        {
            if (TimelineEntry.Of(happened) is null) return;
            events.Writer.TryWrite(happened);
            Changed();
        }

        nodes.AddHandler(_ => Changed(), (_, _) => Changed(), _ => Changed());
        pods.AddHandler(_ => Changed(), (_, _) => Changed(), _ => Changed());
        services.AddHandler(_ => Changed(), (_, _) => Changed(), _ => Changed());
        slices.AddHandler(_ => Changed(), (_, _) => Changed(), _ => Changed());
        informers.For<Event>().AddHandler(Happened, (_, now) => Happened(now));
        await new LoopGroup(time).Add("informers", informers.RunAsync).Add("updates", async stop =>
        {
            await informers.WaitForSyncAsync(stop);
            while (await changed.Reader.WaitToReadAsync(stop))
            {
                await Task.Delay(Pause, time, stop);
                changed.Reader.TryRead(out _);
                var view = ObjectsView.Of(nodes.Lister.List(), pods.Lister.List());
                _latest = view with
                {
                    Nodes = HasSimulatedNodes ? [.. view.Nodes.Select(node => node with { Address = "" })] : view.Nodes,
                    Services = ServiceView.Of(services.Lister.List(), slices.Lister.List()),
                };
                pages.Show("objects", JsonSerializer.Serialize(_latest, ConsoleJson.Default.ObjectsView));
                pages.Append(Entries(events.Reader), areEvents: true);
            }
        }).RunAsync(cancellationToken);
    }

    internal List<string> Entries(ChannelReader<Event> events)
    {
        List<Event> happened = [];
        while (events.TryRead(out var next))
            if (VersionOf(next) > _latestEvent) happened.Add(next);
        if (happened.Count == 0) return [];
        _latestEvent = happened.Max(VersionOf);
        // Users choose the times of their Events. Those in the future would displace all later entries from the page.
        var now = time.GetUtcNow();
        return [.. happened.Select(TimelineEntry.Of).OfType<TimelineEntry>()
            .Select(e => e.Time > now ? e with { Time = now } : e).OrderBy(e => e.Time)
            .Select(e => JsonSerializer.Serialize(e, ConsoleJson.Default.TimelineEntry))];
    }

    private static ulong VersionOf(Event happened) =>
        ulong.Parse(happened.Metadata?.ResourceVersion ?? "0", CultureInfo.InvariantCulture);
}
