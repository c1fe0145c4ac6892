using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Patch;

namespace MiniKube.Cli.Mk.Resources.Applying;

/// <summary>What <c>kubectl apply</c> does by default: create what is absent, else send the three-way patch. Its field manager and its
/// annotation are kubectl's, so both programs may be used on the same objects.</summary>
public sealed class ClientSideApply(ApiSession session, string manager, string query)
{
    public const string Manager = "kubectl-client-side-apply";
    private const int MaxConflicts = 5;

    /// <summary>Only reports what would be done.</summary>
    public bool SendsNothing { get; init; }

    /// <summary>Deletes and recreates an object whose patch is invalid or keeps conflicting. As with kubectl, this includes a patch that
    /// a webhook or a policy refuses as invalid.</summary>
    public bool Force { get; init; }

    /// <exception cref="StatusException">The server refused.</exception>
    public Task<AppliedObject> ApplyAsync(JsonObject manifest, ObjectAddress address, CancellationToken cancellationToken) =>
        ApplyAsync(manifest, address, Force, cancellationToken);

    private async Task<AppliedObject> ApplyAsync(JsonObject manifest, ObjectAddress address, bool force,
        CancellationToken cancellationToken)
    {
        var modified = LastApplied.Annotate(manifest, address.Type.Namespaced ? address.Namespace : "");
        for (var conflicts = 0; ; conflicts++)
        {
            var current = await ObjectAddress.TryGetAsync(session, address, cancellationToken);
            if (current is null) return await CreateAsync(modified, address, cancellationToken);
            if (SendsNothing) return new AppliedObject("configured", current);
            if (current["metadata"]?["annotations"]?[LastApplied.Annotation] is null && conflicts == 0) await WarnAsync(address);
            try
            {
                return await PatchAsync(modified, current, address, cancellationToken);
            }
            catch (StatusException e) when (e.IsConflict && conflicts < MaxConflicts && modified["metadata"]?["resourceVersion"] is null)
            {
                // Another client has changed the object: try again.
            }
            catch (StatusException e) when (force && (e.IsConflict || e.Reason == StatusReason.Invalid))
            {
                return await RecreateAsync(manifest, current, address, cancellationToken);
            }
        }
    }

    /// <summary>Deletes the object and creates it from the manifest. If the new object is refused, restores the original.</summary>
    private async Task<AppliedObject> RecreateAsync(JsonObject manifest, JsonObject original, ObjectAddress address,
        CancellationToken cancellationToken)
    {
        await session.SendAsync(HttpMethod.Delete, address.Path,
            new JsonObject { ["apiVersion"] = "v1", ["kind"] = "DeleteOptions", ["gracePeriodSeconds"] = 0 }, null, cancellationToken);
        while (await ObjectAddress.TryGetAsync(session, address, cancellationToken) is { } left
            && left["metadata"]?["deletionTimestamp"] is not null)
            await Task.Delay(TimeSpan.FromMilliseconds(200), cancellationToken);
        try
        {
            return await ApplyAsync(manifest, address, force: false, cancellationToken) with { Outcome = "configured" };
        }
        catch (StatusException refusal)
        {
            try
            {
                await CreateAsync(original, address, cancellationToken);
            }
            catch (StatusException e)
            {
                throw new CommandException(
                    $"An error occurred force-replacing the existing object with the newly provided one:\n\n{refusal.Message}.\n\n"
                    + $"Additionally, an error occurred attempting to restore the original object:\n\n{e.Message}");
            }

            throw;
        }
    }

    private async Task<AppliedObject> CreateAsync(JsonObject modified, ObjectAddress address, CancellationToken cancellationToken)
    {
        var path = $"{address.Type.Path(address.Namespace)}?{Query()}";
        return new AppliedObject("created",
            SendsNothing ? modified : await session.CreateFromManifestAsync(path, modified, cancellationToken));
    }

    private async Task<AppliedObject> PatchAsync(JsonObject modified, JsonObject current, ObjectAddress address,
        CancellationToken cancellationToken)
    {
        var schema = address.Type.Schema;
        var patch = ThreeWayPatch.Between(LastApplied.Of(current), modified, current, schema);
        if (patch.Count == 0) return new AppliedObject("unchanged", current);
        var media = schema is null ? PatchMediaTypes.Merge : PatchMediaTypes.StrategicMerge;
        var after = await session.SendAsync(HttpMethod.Patch, $"{address.Path}?{Query()}", patch, media, cancellationToken);
        var isUnchanged = (string?)after["metadata"]?["resourceVersion"] == (string?)current["metadata"]?["resourceVersion"]
            && !query.Contains("dryRun", StringComparison.Ordinal);
        return new AppliedObject(isUnchanged ? "unchanged" : "configured", after);
    }

    private string Query() => $"fieldManager={Uri.EscapeDataString(manager)}&{query}".TrimEnd('&');

    private static Task WarnAsync(ObjectAddress address) => Console.Error.WriteLineAsync(
        $"Warning: resource {address.Type.Plural}/{address.Name} is missing the {LastApplied.Annotation} annotation which is required by apply. "
        + "apply should only be used on resources created declaratively by either create --save-config or apply. The missing annotation will be patched automatically.");
}
