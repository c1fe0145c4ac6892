using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Resources;

/// <summary>The pod that a user means by <c>NAME</c>, <c>pod/NAME</c>, or a workload such as <c>deployment/web</c>. Of several pods it is
/// the one that has been ready for the longest time, and is not terminating.</summary>
public static class PodFinder
{
    /// <param name="tellChoice">Say which pod was chosen if there are several.</param>
    /// <exception cref="CommandException">The workload selects no pod.</exception>
    public static async Task<Pod> FindAsync(ApiSession session, string word, CancellationToken cancellationToken, bool tellChoice = false)
    {
        var parts = word.Split('/', 2);
        if (parts[^1].Length == 0) throw new CommandException("resource name may not be empty");
        var pods = ApiPath.Of<Pod>(session.Namespace);
        if (parts.Length == 1 || parts[0] is "pod" or "pods" or "po")
            return await session.GetAsync<Pod>($"{pods}/{Uri.EscapeDataString(parts[^1])}", cancellationToken);
        var catalog = await ResourceCatalog.ReadAsync(session, cancellationToken);
        var type = catalog.Resolve(parts[0]);
        var owner = await session.GetAsync(type.Path(session.Namespace, parts[1]), cancellationToken);
        if (SelectorOf(owner, type.Kind).ToString() is not { Length: > 0 } selector)
        {
            throw new CommandException(type.Kind == "Service"
                ? $"{word} selects no pods"
                : $"cannot find the pods of {word}: selector for {type.Kind} not implemented");
        }

        var list = await session.GetAsync<PodList>($"{pods}?labelSelector={Uri.EscapeDataString(selector)}", cancellationToken);
        List<Pod> found = [.. list.Items.OrderBy(p => p.Metadata?.DeletionTimestamp is not null).ThenByDescending(p => p.IsReady).ThenBy(
            p => p.Condition("Ready")?.LastTransitionTime?.Value ?? DateTimeOffset.MaxValue)];
        if (found.Count == 0) throw new CommandException($"timed out waiting for the condition: {word} has no pods");
        if (found.Count > 1 && tellChoice) await Console.Error.WriteLineAsync($"Found {found.Count} pods, using pod/{found[0].Name}",
            CancellationToken.None);
        return found[0];
    }

    /// <summary>The named container, which may be an init container or an ephemeral one. Without a name it is the default one, and the
    /// user is told which if there are several.</summary>
    /// <exception cref="CommandException">The pod has no such container.</exception>
    public static string Container(Pod pod, string? name)
    {
        List<(string Name, string Mark)> all =
        [
            .. (pod.Spec?.Containers ?? []).Select(c => (c.Name, "")),
            .. (pod.Spec?.EphemeralContainers ?? []).Select(c => (c.Name, " (ephem)")),
            .. (pod.Spec?.InitContainers ?? []).Select(c => (c.Name, " (init)")),
        ];
        var choice = string.Join(", ", all.Select(c => c.Name + c.Mark));
        if (!string.IsNullOrEmpty(name))
        {
            return all.Exists(c => c.Name == name)
                ? name
                : throw new CommandException($"container {name} is not valid for pod {pod.Name} out of: {choice}");
        }

        if (pod.Annotations.GetValueOrDefault("kubectl.kubernetes.io/default-container") is { } usual && all.Exists(c => c.Name == usual))
            return usual;
        if (all.Count > 1) Console.Error.WriteLine($"Defaulted container \"{all[0].Name}\" out of: {choice}");
        return all[0].Name;
    }

    private static Selector SelectorOf(JsonObject owner, string kind) => kind switch
    {
        "Service" => Selector.From(ApiJson.FromDocument<Service>(owner).Spec?.Selector),
        "ReplicationController" => Selector.From(ApiJson.FromDocument<ReplicationController>(owner).Spec?.Selector),
        "Deployment" => Selector.From(ApiJson.FromDocument<Deployment>(owner).Spec?.Selector),
        "ReplicaSet" => Selector.From(ApiJson.FromDocument<ReplicaSet>(owner).Spec?.Selector),
        "StatefulSet" => Selector.From(ApiJson.FromDocument<StatefulSet>(owner).Spec?.Selector),
        "DaemonSet" => Selector.From(ApiJson.FromDocument<DaemonSet>(owner).Spec?.Selector),
        "Job" => Selector.From(ApiJson.FromDocument<Job>(owner).Spec?.Selector),
        _ => Selector.Nothing,
    };
}
