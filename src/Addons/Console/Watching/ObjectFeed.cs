using System.Globalization;
using System.Text.Json;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;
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

    /// <summary>A large cluster changes all the time.</summary>
    private static readonly TimeSpan PauseOfSummary = TimeSpan.FromSeconds(1);

    /// <summary>The version of the latest Event in the timeline. Events are listed again whenever a page is opened after a while. Their
    /// times do not tell them apart, because they are in seconds.</summary>
    private ulong _latestEvent;

    private volatile ObjectsView _latest = new([], []);
    private volatile IReadOnlyList<ServiceView> _services = [];
    private volatile ObjectInventory _inventory = new();

    /// <summary>The addresses of simulated nodes may belong to other machines, so they are left out, and nothing connects to them.
    /// </summary>
    public bool HasSimulatedNodes { get; init; }

    /// <summary>What the pages show.</summary>
    public ObjectsView Latest => _latest;

    /// <summary>All Services, in the order of <see cref="ServiceView.AllOf"/>.</summary>
    public IReadOnlyList<ServiceView> Services => _services;

    /// <summary>All nodes and pods. It is empty until they have been listed.</summary>
    public ObjectInventory Inventory => _inventory;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var changed = Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
        void Changed() => changed.Writer.TryWrite(true);
        var informers = new InformerFactory(client, logs, time);
        var (inventory, digest) = (new ObjectInventory(), new EventDigest(time));
        Follow<Node, NodeView>(informers, ViewOf, inventory.Change, Changed);
        Follow<Pod, PodView>(informers, PodView.Of, inventory.Change, Changed);
        var services = FollowServices(informers, Changed);
        var events = FollowEvents(informers, digest, Changed);
        await new LoopGroup(time).Add("informers", informers.RunAsync).Add("updates", async stop =>
        {
            await informers.WaitForSyncAsync(stop);
            _inventory = inventory;

            // These are not waited for, because their API may be switched off or forbidden.
            Follow<ResourceSlice, PublishedDevice[]>(informers, PublishedDevice.Of, inventory.Devices.Change, Changed);
            Follow<ResourceClaim, ClaimedDevice[]>(informers, ClaimedDevice.Of, inventory.Devices.Change, Changed);
            while (await changed.Reader.WaitToReadAsync(stop))
            {
                await Task.Delay(_latest.Summary is null ? Pause : PauseOfSummary, time, stop);
                changed.Reader.TryRead(out _);
                _services = services();
                _latest = inventory.View() with { Services = ServiceView.Drawn(_services), ServiceCount = _services.Count };
                pages.Show(OpenPages.ObjectsName, JsonSerializer.Serialize(_latest, ConsoleJson.Default.ObjectsView));
                var (all, few) = (Entries(events), digest.Take());
                pages.Append(_latest.Summary is null ? all : Lines(few), areEvents: true);
                if (_latest.Summary is not null && digest.IsCounting) Changed();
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
        return Lines(happened.Select(TimelineEntry.Of).OfType<TimelineEntry>());
    }

    /// <summary>Keeps only the view of each object, and reports a change only if the view has changed.</summary>
    private static void Follow<T, TView>(InformerFactory informers, Func<T, TView> viewOf, Action<TView?, TView?> record, Action changed)
        where T : class, IKubeObject
        where TView : class
    {
        informers.For<T, Kept<TView>>(o => new(o.Identity, viewOf(o)))
            .AddHandler(now => Report(null, now.View), (before, now) => Report(before.View, now.View), gone => Report(gone.View, null));

        void Report(TView? before, TView? now)
        {
            if (Equals(before, now)) return;
            record(before, now);
            changed();
        }
    }

    /// <summary>The result reads the Services again only if one of them has changed.</summary>
    private static Func<IReadOnlyList<ServiceView>> FollowServices(InformerFactory informers, Action changed)
    {
        var (services, slices) = (informers.For<Service>(), informers.For<EndpointSlice>());
        IReadOnlyList<ServiceView> shown = [];
        var isOutdated = true;
        services.AddHandler(_ => Outdated(), (_, _) => Outdated(), _ => Outdated());
        slices.AddHandler(_ => Outdated(), (_, _) => Outdated(), _ => Outdated());
        return () => Interlocked.Exchange(ref isOutdated, false)
            ? shown = ServiceView.AllOf(services.Lister.List(), slices.Lister.List())
            : shown;

        void Outdated()
        {
            Volatile.Write(ref isOutdated, true);
            changed();
        }
    }

    private ChannelReader<Event> FollowEvents(InformerFactory informers, EventDigest digest, Action changed)
    {
        var events = Channel.CreateBounded<Event>(new BoundedChannelOptions(MaxNewEvents) { FullMode = BoundedChannelFullMode.DropOldest });
        var shownBefore = _latestEvent;
        informers.For<Event, Event>(e => TimelineEntry.Of(e) is null ? new Event { Metadata = e.Identity } : e)
            .AddHandler(Happened, (_, now) => Happened(now));
        return events.Reader;

        void Happened(Event happened)
        {
            if (VersionOf(happened) <= shownBefore || TimelineEntry.Of(happened) is not { } entry) return;
            events.Writer.TryWrite(happened);
            digest.Add($"{happened.InvolvedObject?.Kind} {happened.Reason}", entry);
            changed();
        }
    }

    private NodeView ViewOf(Node node) => HasSimulatedNodes ? NodeView.Of(node) with { Address = "" } : NodeView.Of(node);

    private List<string> Lines(IEnumerable<TimelineEntry> entries)
    {
        // Users choose the times of their Events. Those in the future would displace all later entries from the page.
        var now = time.GetUtcNow();
        var seen = pages.AfterLastView;
        return [.. entries.Select(e => e with { Time = e.Time > now ? now : e.Time, Seen = seen }).OrderBy(e => e.Time)
            .Select(e => JsonSerializer.Serialize(e, ConsoleJson.Default.TimelineEntry))];
    }

    private static ulong VersionOf(Event happened) =>
        ulong.Parse(happened.Metadata?.ResourceVersion ?? "0", CultureInfo.InvariantCulture);

    private sealed record Kept<TView>(ObjectMeta Metadata, TView View) : IKubeObject
    {
        public string? ApiVersion => null;

        public string? Kind => null;
    }
}
