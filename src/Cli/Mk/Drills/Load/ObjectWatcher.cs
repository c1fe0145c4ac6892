using System.Globalization;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Cli.Mk.Drills.Load;

/// <summary>A client that lists the objects of the load once and then watches them, like an informer.</summary>
internal sealed class ObjectWatcher(ResourceClient<PartialObject> objects, WatchAudit audit, TimeProvider time)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);
    private static readonly ListOptions Selection = new() { LabelSelector = DrillWorkload.Written };

    public static long Revision(string? resourceVersion) => long.Parse(resourceVersion!, CultureInfo.InvariantCulture);

    /// <summary>The revision of each object, by name.</summary>
    public static Dictionary<string, long> Revisions(IEnumerable<IKubeObject> listed) =>
        listed.ToDictionary(o => o.Name, o => Revision(o.ResourceVersion));

    /// <summary>Returns when cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var isListed = false;
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                if (!isListed) await ListAsync(cancellationToken);
                isListed = true;
                await WatchAsync(cancellationToken);
            }
            catch (StatusException e) when (e.IsExpired)
            {
                isListed = false;
            }
            catch (Exception e) when (e is StatusException or HttpRequestException or IOException or OperationCanceledException)
            {
                if (!cancellationToken.IsCancellationRequested) audit.Interrupted();
            }

            await Task.Delay(Pause, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task ListAsync(CancellationToken cancellationToken)
    {
        var list = await objects.ListAsync(DrillWorkload.Namespace, Selection, cancellationToken);
        audit.Listed(Revision(list.ResourceVersion), Revisions(list.Items));
    }

    private async Task WatchAsync(CancellationToken cancellationToken)
    {
        var options = Selection with
        {
            ResourceVersion = audit.Position.ToString(CultureInfo.InvariantCulture),
            AllowWatchBookmarks = true,
        };
        await foreach (var change in objects.WatchAsync(DrillWorkload.Namespace, options, cancellationToken))
            audit.Reported(change.Type, change.Object.Name, Revision(change.Object.ResourceVersion));
    }
}
