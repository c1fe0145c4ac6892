using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Cli.Mk.Resources.Applying;
using MiniKube.Cli.Mk.Resources.Choosing;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Patch;

namespace MiniKube.Cli.Mk.Commands.Verbs.Diffing;

/// <summary>Asks the server for a dry run of an apply. Unlike the apply itself, it leaves the last-applied annotation as it is, because
/// that would repeat every difference.</summary>
internal sealed class ApplyPreview(ApiSession session, string manager)
{
    private const int MaxConflicts = 3;

    public bool IsServerSide { get; init; }

    public bool ForcesConflicts { get; init; }

    private string Query => $"?dryRun=All{(manager.Length > 0 ? $"&fieldManager={Uri.EscapeDataString(manager)}" : "")}";

    /// <returns>The object as it is, or null if it does not exist, and as it would be.</returns>
    /// <exception cref="StatusException">The server would refuse the apply.</exception>
    public async Task<(JsonObject? Live, JsonObject Merged)> OfAsync(ChosenObject chosen, CancellationToken cancellationToken)
    {
        var (address, config, file) = chosen;
        for (var conflicts = 0; ; conflicts++)
        {
            var live = await ObjectAddress.TryGetAsync(session, address, cancellationToken);
            if (IsServerSide) return (live, await ApplyAsync(config, address, cancellationToken));
            if (live is null) return (null, await CreateAsync(config, address, cancellationToken));
            if (conflicts == MaxConflicts)
                await Console.Error.WriteLineAsync($"Warning: {address.Display} keeps changing, diffing without lock",
                    CancellationToken.None);
            try
            {
                return (live, await PatchAsync(config, live, address, isLocked: conflicts < MaxConflicts, cancellationToken));
            }
            catch (StatusException e)
            {
                if (!e.IsConflict || conflicts == MaxConflicts) throw Failures.While("patching", file, e);
            }
        }
    }

    private Task<JsonObject> ApplyAsync(JsonObject config, ObjectAddress address, CancellationToken cancellationToken) =>
        session.SendAsync(HttpMethod.Patch, $"{address.Path}{Query}&force={(ForcesConflicts ? "true" : "false")}", config,
            PatchMediaTypes.ApplyYaml, cancellationToken);

    private Task<JsonObject> CreateAsync(JsonObject config, ObjectAddress address, CancellationToken cancellationToken) =>
        session.CreateFromManifestAsync(address.Type.Path(address.Namespace) + Query, config, cancellationToken);

    /// <param name="isLocked">Fails with a conflict if the object has changed, so that the changes of others are not shown.</param>
    private async Task<JsonObject> PatchAsync(JsonObject config, JsonObject live, ObjectAddress address, bool isLocked,
        CancellationToken cancellationToken)
    {
        var modified = LastApplied.Annotate(config, address.Type.Namespaced ? address.Namespace : "");
        modified["metadata"]!["annotations"]!.AsObject().Remove(LastApplied.Annotation);
        var patch = ThreeWayPatch.Between(LastApplied.Of(live), modified, live, address.Type.Schema);
        if (patch.Count == 0) return live.DeepClone().AsObject();
        if (isLocked) (patch["metadata"] ??= new JsonObject())["resourceVersion"] = live["metadata"]?["resourceVersion"]?.DeepClone();
        var media = address.Type.Schema is null ? PatchMediaTypes.Merge : PatchMediaTypes.StrategicMerge;
        return await session.SendAsync(HttpMethod.Patch, address.Path + Query, patch, media, cancellationToken);
    }
}
