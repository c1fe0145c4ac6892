using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Commands.Verbs.Changing;

/// <summary><c>mk set image TYPE/NAME CONTAINER=IMAGE...</c>, where the container <c>*</c> stands for all.</summary>
internal sealed class SetImageCommand
{
    private const string AllContainers = "*";

    private readonly ObjectChoice _choice = new("TYPE NAME or TYPE/NAME, then CONTAINER=IMAGE...");
    private readonly WriteFlags _write = new("kubectl-set");

    public static Command Build()
    {
        var set = new SetImageCommand();
        return new Command("set", "Set specific features on objects")
        {
            set._write.Verb(set._choice.AddTo(new Command("image", "Update the image of a pod template")), set.RunAsync),
        };
    }

    /// <summary>The strategic merge patch for a pod spec. It is empty if no image changes.</summary>
    internal static JsonObject PatchFor(PodSpec spec, IReadOnlyDictionary<string, string> images)
    {
        var patch = new JsonObject();
        foreach (var (member, containers) in new[] { ("initContainers", spec.InitContainers ?? []), ("containers", spec.Containers) })
        {
            JsonArray changes =
            [
                .. from container in containers
                   let image = images.GetValueOrDefault(container.Name) ?? images.GetValueOrDefault(AllContainers)
                   where image is not null && image != container.Image
                   select (JsonNode)new JsonObject { ["name"] = container.Name, ["image"] = image },
            ];
            if (changes.Count == 0) continue;
            patch["$setElementOrder/" + member] = new JsonArray([.. containers.Select(c => new JsonObject { ["name"] = c.Name })]);
            patch[member] = changes;
        }

        return patch;
    }

    private async Task<int> RunAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var pairs = _choice.All(arguments).SkipWhile(w => !w.Contains('=')).ToList();
        if (pairs.Find(w => !w.Contains('=')) is { } late)
            throw new CommandException($"all resources must be specified before image changes: {late}");
        var images = KeyValues.Pairs(pairs, "image");
        if (images.Count == 0) throw new CommandException("at least one image update is required");
        if (images.Count > 1 && images.ContainsKey(AllContainers))
            throw new CommandException(
                "all containers are already specified by *, but saw more than one container_name=container_image pairs");
        return await NamedObjects.ForEachAsync(await _choice.AddressesAsync(session, arguments, pairs, cancellationToken),
            address => SetAsync(session, arguments, address, images, cancellationToken));
    }

    private async Task SetAsync(ApiSession session, ParseResult arguments, ObjectAddress address, Dictionary<string, string> images,
        CancellationToken cancellationToken)
    {
        var item = await session.GetAsync(address.Path, cancellationToken);
        var path = PodSpecPath(address.Type)?.Split('.') ?? throw new CommandException(
            $"{address.Type.Plural}/{address.Name} the object is not a pod or does not have a pod template: *{address.Type.Version}.{address.Type.Kind}");
        var spec = ApiJson.FromDocument<PodSpec>(path.Aggregate((JsonNode?)item, (at, member) => at?[member]) ?? new JsonObject());
        if (PatchFor(spec, images) is { Count: > 0 } inner)
        {
            var patch = Enumerable.Reverse(path).Aggregate(inner, (below, member) => new JsonObject { [member] = below });
            try
            {
                item = _write.DryRun.IsClient(arguments)
                    ? StrategicMergePatch.Apply(item, patch, address.Type.Schema!)
                    : await session.SendAsync(HttpMethod.Patch, $"{address.Path}?{_write.Query(arguments)}", patch,
                        PatchMediaTypes.StrategicMerge, cancellationToken);
            }
            catch (StatusException e)
            {
                throw new CommandException($"failed to patch image update to pod template: {e.Message}");
            }

            await _write.PrintAsync(arguments, address.Type, item, "image updated" + _write.DryRun.Suffix(arguments));
        }

        var unknown = images.Keys.Except([AllContainers, .. spec.Containers.Concat(spec.InitContainers ?? []).Select(c => c.Name)])
            .ToList();
        if (unknown.Count > 0)
            throw new CommandException(string.Join("\nerror: ", unknown.Select(name => $"unable to find container named \"{name}\"")));
    }

    private static string? PodSpecPath(ResourceType type) => (type.Group, type.Kind) switch
    {
        ("", "Pod") => "spec",
        ("", "ReplicationController") or ("apps", "Deployment" or "ReplicaSet" or "StatefulSet" or "DaemonSet") or ("batch", "Job") =>
            "spec.template.spec",
        ("batch", "CronJob") => "spec.jobTemplate.spec.template.spec",
        _ => null,
    };
}
