using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Patch;

namespace MiniKube.Cli.Mk.Resources.Applying;

/// <summary><c>apply --server-side</c>: the server merges the manifest, and reports conflicts with other field managers.</summary>
public sealed class ServerSideApply(ApiSession session, string manager, bool force, string query)
{
    public const string Manager = "kubectl";
    private const int MaxConflicts = 5;

    private const string Ways = """
        Please review the fields above--they currently have other managers. Here
        are the ways you can resolve this warning:
        * If you intend to manage all of these fields, please re-run the apply
          command with the `--force-conflicts` flag.
        * If you do not intend to manage all of the fields, please edit your
          manifest to remove references to the fields that should keep their
          current managers.
        * You may co-own fields by updating your manifest to match the existing
          value; in this case, you'll become the manager if the other manager(s)
          stop managing the field (remove it from their configuration).
        See https://kubernetes.io/docs/reference/using-api/server-side-apply/#conflicts
        """;

    /// <exception cref="CommandException">Other managers own fields of the manifest, and conflicts are not forced.</exception>
    public async Task<AppliedObject> ApplyAsync(JsonObject manifest, ObjectAddress address, CancellationToken cancellationToken)
    {
        var config = manifest.DeepClone();
        if (address.Type.Namespaced) config["metadata"]!["namespace"] = address.Namespace;
        else config["metadata"]!.AsObject().Remove("namespace");
        JsonObject live;
        try
        {
            live = await SendAsync(config, address, manager, force, cancellationToken);
        }
        catch (StatusException e) when (e.IsConflict)
        {
            throw new CommandException($"{e.Status.Message}\n{Ways}");
        }

        return new AppliedObject("serverside-applied", await MigrateAsync(config, live, address, cancellationToken));
    }

    /// <summary>Takes over from client-side apply, and applies again to remove the fields that the manifest does not have.</summary>
    private async Task<JsonObject> MigrateAsync(JsonNode config, JsonObject live, ObjectAddress address,
        CancellationToken cancellationToken)
    {
        var failure = $"failed to migrate {LastApplied.Annotation} for Server-Side Apply";
        try
        {
            live = await KeepAnnotationAsync(live, address, cancellationToken);
            failure = "server rejected managed fields migration to Server-Side Apply";
            if (!await UpgradeAsync(live, address, cancellationToken)) return live;
            failure = "failed to re-apply configuration after performing Server-Side Apply migration";
            return await SendAsync(config, address, manager, force, cancellationToken);
        }
        catch (StatusException e)
        {
            await Console.Error.WriteLineAsync(
                $"Warning: {failure}. This is non-fatal and will be retried next time you apply. Error: {e.Status.Message}",
                CancellationToken.None);
            return live;
        }
    }

    /// <summary>Gives the annotation a manager of its own. It then outlasts the upgrade, and client-side apply keeps working.</summary>
    private async Task<JsonObject> KeepAnnotationAsync(JsonObject live, ObjectAddress address, CancellationToken cancellationToken)
    {
        if (manager != Manager || live["metadata"]?["annotations"]?[LastApplied.Annotation] is not { } text
            || ManagerUpgrade.AnnotationOwners(live, "Apply").Count > 0)
            return live;
        var annotations = new JsonObject { [LastApplied.Annotation] = text.DeepClone() };
        var metadata = new JsonObject { ["name"] = address.Name, ["annotations"] = annotations };
        if (address.Type.Namespaced) metadata["namespace"] = address.Namespace;
        var config = new JsonObject { ["apiVersion"] = address.Type.ApiVersion, ["kind"] = address.Type.Kind, ["metadata"] = metadata };
        return await SendAsync(config, address, "kubectl-last-applied", forces: false, cancellationToken);
    }

    /// <returns>Whether there was anything to take over.</returns>
    private async Task<bool> UpgradeAsync(JsonObject live, ObjectAddress address, CancellationToken cancellationToken)
    {
        for (var conflicts = 0; ManagerUpgrade.Patch(live, manager) is { } patch; conflicts++)
        {
            try
            {
                await session.SendAsync(HttpMethod.Patch, PathOf(address, manager), patch, PatchMediaTypes.Json, cancellationToken);
                return true;
            }
            catch (StatusException e) when (e.IsConflict && conflicts < MaxConflicts)
            {
                live = await session.GetAsync(address.Path, cancellationToken);
            }
        }

        return false;
    }

    private Task<JsonObject> SendAsync(JsonNode config, ObjectAddress address, string owner, bool forces,
        CancellationToken cancellationToken) =>
        session.SendAsync(HttpMethod.Patch, $"{PathOf(address, owner)}&force={(forces ? "true" : "false")}", config,
            PatchMediaTypes.ApplyYaml, cancellationToken);

    private string PathOf(ObjectAddress address, string owner) =>
        $"{address.Path}?fieldManager={Uri.EscapeDataString(owner)}&{query}".TrimEnd('&');
}
