using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Formats;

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

    /// <summary>The file of the manifest, for errors.</summary>
    public string File { get; init; } = "";

    /// <exception cref="StatusException">The server refused.</exception>
    public async Task<AppliedObject> ApplyAsync(JsonObject manifest, ObjectAddress address, CancellationToken cancellationToken)
    {
        var modified = LastApplied.Annotate(manifest, address.Type.Namespaced ? address.Namespace : "");
        for (var conflicts = 0; ; conflicts++)
        {
            var current = await CurrentAsync(address, cancellationToken);
            if (current is null) return await CreateNewAsync(modified, address, cancellationToken);
            var patch = ThreeWayPatch.Between(LastApplied.Of(current), modified, current, address.Type.Schema);
            if (current["metadata"]?["annotations"]?[LastApplied.Annotation] is null && conflicts == 0) await WarnAsync(address);
            if (patch.Count == 0) return new AppliedObject("unchanged", current);
            if (SendsNothing) return new AppliedObject("configured", Preview(current, patch, address));
            try
            {
                var media = address.Type.Schema is null ? PatchMediaTypes.Merge : PatchMediaTypes.StrategicMerge;
                return new AppliedObject("configured",
                    await session.SendAsync(HttpMethod.Patch, $"{address.Path}?{Query()}", patch, media, cancellationToken));
            }
            catch (StatusException e) when (e.IsConflict && conflicts < MaxConflicts && modified["metadata"]?["resourceVersion"] is null)
            {
                // Another client has changed the object: try again.
            }
            catch (StatusException e) when (Force && (e.IsConflict || e.Reason == StatusReason.Invalid))
            {
                return await RecreateAsync(modified, current, address, cancellationToken);
            }
            catch (StatusException e)
            {
                var doing = $"applying patch:\n{SortedJson.Write(patch)}\nto:\n{Describe(address)}\nfor:";
                throw Failures.While(doing, File, Failures.While("patching", File, e));
            }
        }
    }

    private async Task<JsonObject?> CurrentAsync(ObjectAddress address, CancellationToken cancellationToken)
    {
        try
        {
            return await ObjectAddress.TryGetAsync(session, address, cancellationToken);
        }
        catch (StatusException e)
        {
            throw Failures.While($"retrieving current configuration of:\n{Describe(address)}\nfrom server for:", File, e);
        }
    }

    private async Task<AppliedObject> CreateNewAsync(JsonObject modified, ObjectAddress address, CancellationToken cancellationToken)
    {
        try
        {
            return await CreateAsync(RemoveNulls(modified), address, cancellationToken);
        }
        catch (StatusException e)
        {
            throw Failures.While("creating", File, e);
        }
    }

    /// <summary>Deletes the object and creates it from the manifest. An invalid one deletes nothing. If the new object is
    /// refused for another reason, restores the original.</summary>
    private async Task<AppliedObject> RecreateAsync(JsonObject modified, JsonObject original, ObjectAddress address,
        CancellationToken cancellationToken)
    {
        await Deletion.RequireValidAsync(session, CreatePath(address), RemoveNulls(modified), cancellationToken);
        var uid = await new Deletion().SendAsync(session, address, cancellationToken);
        await Deletion.WaitAsync(new ObjectWatch(session, TimeProvider.System), address, uid, CancellationToken.None, cancellationToken);
        var created = await Deletion.RecreateAsync(address, modified, original, item => CreateAsync(item, address, cancellationToken));
        return created with { Outcome = "configured" };
    }

    private async Task<AppliedObject> CreateAsync(JsonObject modified, ObjectAddress address, CancellationToken cancellationToken) =>
        new("created", SendsNothing ? modified : await session.CreateFromManifestAsync(CreatePath(address), modified, cancellationToken));

    private string CreatePath(ObjectAddress address) => $"{address.Type.Path(address.Namespace)}?{Query()}";

    private static JsonObject Preview(JsonObject current, JsonObject patch, ObjectAddress address)
    {
        try
        {
            return address.Type.Schema is { } schema ? StrategicMergePatch.Apply(current, patch, schema) : MergePatch.Apply(current, patch);
        }
        catch (PatchException e)
        {
            throw new CommandException($"applying patch locally: {e.Message}");
        }
    }

    /// <summary>A null asks for a field to be absent, on creation as in a patch.</summary>
    private static T RemoveNulls<T>(T node)
        where T : JsonNode?
    {
        if (node is JsonObject members)
        {
            foreach (var (name, value) in members.ToList())
                if (RemoveNulls(value) is null) members.Remove(name);
        }

        foreach (var item in node as JsonArray ?? []) RemoveNulls(item);
        return node;
    }

    private static string Describe(ObjectAddress address)
    {
        var (type, version) = (address.Type, $"{address.Type.Group}/{address.Type.Version}");
        return $"Resource: \"{version}, Resource={type.Plural}\", GroupVersionKind: \"{version}, Kind={type.Kind}\", "
            + $"Name: \"{address.Name}\", Namespace: \"{(type.Namespaced ? address.Namespace : "")}\"";
    }

    private string Query() => $"fieldManager={Uri.EscapeDataString(manager)}&{query}".TrimEnd('&');

    private static Task WarnAsync(ObjectAddress address) => Console.Error.WriteLineAsync(
        $"Warning: resource {address.Type.Plural}/{address.Name} is missing the {LastApplied.Annotation} annotation which is required by mk apply. "
        + "mk apply should only be used on resources created declaratively by either mk create --save-config or mk apply. The missing annotation will be patched automatically.");
}
