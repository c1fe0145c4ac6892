using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Cli.Mk.Resources.Applying;
using MiniKube.Cli.Mk.Resources.Choosing;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Commands.Verbs.Changing;

/// <summary>What the subcommands of <c>mk set</c> share: each changes the containers of pods or of pod templates.</summary>
internal sealed class SetCommand(string description, ChosenBy flags = ChosenBy.Files | ChosenBy.Labels | ChosenBy.All)
{
    public const string AllContainers = "*";

    public ObjectChoice Choice { get; } = new(description, flags);

    public WriteFlags Write { get; } = new("kubectl-set");

    public static Command Build() => new("set", "Set specific features on objects")
    {
        SetEnvCommand.Build(), SetImageCommand.Build(), SetResourcesCommand.Build(),
    };

    public static Option<string> Containers() => new("--containers", "-c")
    {
        Description = "names of the containers to change; may contain *",
        HelpName = "NAME",
        DefaultValueFactory = _ => AllContainers,
    };

    /// <summary>The containers whose names fit a pattern, and then the init containers.</summary>
    public static List<Container> Matching(PodSpec spec, string pattern) =>
    [
        .. spec.Containers.Concat(spec.InitContainers ?? [])
            .Where(c => System.IO.Enumeration.FileSystemName.MatchesSimpleExpression(pattern, c.Name, ignoreCase: false)),
    ];

    /// <summary>A copy with each of these containers changed.</summary>
    public static PodSpec With(PodSpec spec, List<Container> chosen, Func<Container, Container> change)
    {
        Container[] Changed(IReadOnlyList<Container> all) => [.. all.Select(c => chosen.Exists(o => o.Name == c.Name) ? change(c) : c)];
        return spec with
        {
            Containers = Changed(spec.Containers),
            InitContainers = spec.InitContainers is { } init ? Changed(init) : null,
        };
    }

    /// <exception cref="CommandException">The object has no pod spec.</exception>
    public static PodSpec SpecOf(ChosenObject chosen) =>
        ApiJson.FromDocument<PodSpec>(
            PathOf(chosen.Address).Aggregate((JsonNode?)chosen.Item, (at, name) => at?[name]) ?? new JsonObject());

    public Command Verb(Command command, Func<ApiSession, ParseResult, CancellationToken, Task<int>> act) =>
        Write.Verb(Choice.AddTo(command), act);

    /// <summary>If one of the objects cannot be read, none is changed.</summary>
    /// <param name="act">Gets the objects, so that it can add errors after which it goes on.</param>
    public static async Task<int> ForEachAsync(ApiSession session, ObjectQuery query, Func<ChosenObjects, ChosenObject, Task> act,
        CancellationToken cancellationToken)
    {
        var objects = await ChosenObjects.ResolveAsync(session, query, cancellationToken);
        var found = await objects.ReadAsync(ObjectReading.Live, cancellationToken).ToListAsync(cancellationToken);
        if (objects.Failures.Count > 0) return await objects.Failures.ReportAsync();
        foreach (var chosen in found) await objects.Failures.TryAsync(() => act(objects, chosen));
        return await objects.Failures.ReportAsync();
    }

    /// <summary>Sends what differs, if anything does, and prints the outcome.</summary>
    /// <param name="refusal">Stands before the server's refusal.</param>
    public async Task SaveAsync(ApiSession session, ParseResult arguments, ChosenObject chosen, PodSpec changed, string outcome,
        string refusal, CancellationToken cancellationToken)
    {
        var (address, item, _) = chosen;
        JsonObject Whole(PodSpec spec)
        {
            var whole = Enumerable.Reverse(PathOf(address))
                .Aggregate(ApiJson.ToDocument(spec), (below, name) => new JsonObject { [name] = below });
            whole["metadata"] = new JsonObject { ["resourceVersion"] = item["metadata"]?["resourceVersion"]?.DeepClone() ?? "" };
            return whole;
        }

        var before = Whole(SpecOf(chosen));
        var patch = ThreeWayPatch.Between(before, Whole(changed), before, address.Type.Schema);
        if (patch.Count == 0) return;
        try
        {
            item = Write.DryRun.IsClient(arguments)
                ? StrategicMergePatch.Apply(item, patch, address.Type.Schema!)
                : await session.SendAsync(HttpMethod.Patch, $"{address.Path}?{Write.Query(arguments)}", patch,
                    PatchMediaTypes.StrategicMerge, cancellationToken);
        }
        catch (StatusException e)
        {
            throw new CommandException($"{refusal} {e.Message}");
        }

        await Write.PrintAsync(arguments, address.Type, item, outcome + Write.DryRun.Suffix(arguments));
    }

    private static string[] PathOf(ObjectAddress address) => PodSpecPath(address.Type)?.Split('.') ?? throw new CommandException(
        $"error: {address.InErrors} the object is not a pod or does not have a pod template: *{address.Type.Version}.{address.Type.Kind}");

    private static string? PodSpecPath(ResourceType type) => (type.Group, type.Kind) switch
    {
        ("", "Pod") => "spec",
        ("", "ReplicationController") or ("apps", "Deployment" or "ReplicaSet" or "StatefulSet" or "DaemonSet") or ("batch", "Job") =>
            "spec.template.spec",
        ("batch", "CronJob") => "spec.jobTemplate.spec.template.spec",
        _ => null,
    };
}
