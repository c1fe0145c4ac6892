using System.CommandLine;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Cli.Mk.Resources.Choosing;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Commands.Verbs.Debugging;

/// <summary><c>mk debug</c>: adds an ephemeral container to a pod, runs a changed copy of a pod, or runs a pod on a node.</summary>
internal sealed class DebugCommand(ApiSession session, DebugRequest request)
{
    /// <summary>kubectl names no field manager, so the server records the name of the program.</summary>
    private const string Manager = "?fieldManager=kubectl";

    public static Command Build()
    {
        var flags = new DebugFlags();
        var command = flags.AddTo(new Command("debug", "Create debugging sessions for troubleshooting workloads and nodes"));
        return new Connection().Verb(command,
            (session, arguments, cancellation) => new DebugCommand(session, flags.Read(arguments)).RunAsync(cancellation));
    }

    private async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        if (request.TargetContainer is { } target)
            await SayAsync($"Targeting container \"{target}\". If you don't see processes from this container it may be because the "
                + "container runtime doesn't support this feature.");
        if (request is { HasTerminal: true, HasInput: false })
            throw new CommandException("-i/--stdin is required for containers with -t/--tty=true");
        if (request.Profile.Name == DebugProfile.Legacy)
            await Console.Error.WriteLineAsync("--profile=legacy is deprecated and planned to be removed in v1.39. "
                + "It is recommended to specify other profile, for example \"--profile=general\".", CancellationToken.None);

        var query = new ObjectQuery { Words = request.Targets }.OfType("pods");
        var objects = await ChosenObjects.ResolveAsync(session, query, cancellationToken);
        await foreach (var (address, item, _) in objects.ReadAsync(ObjectReading.Live, cancellationToken))
        {
            objects.Failures.ThrowFirst();
            var (pod, container) = await (address.Type switch
            {
                { Group: "", Kind: "Node" } => OnNodeAsync(address.Name, cancellationToken),
                { Group: "", Kind: "Pod" } when request.Copy is { } copy =>
                    CopyAsync(ApiJson.FromDocument<Pod>(item), copy, cancellationToken),
                { Group: "", Kind: "Pod" } => AddEphemeralAsync(ApiJson.FromDocument<Pod>(item), cancellationToken),
                var type => throw new CommandException($"\"{type.Group}/{type.Version}, Kind={type.Kind}\" not supported by debug"),
            });
            if (request.Attaches && container is not null)
                await new DebugSession(session, request, pod, container).RunAsync(cancellationToken);
        }

        objects.Failures.ThrowFirst();
        return 0;
    }

    private async Task<(Pod, string?)> AddEphemeralAsync(Pod pod, CancellationToken cancellationToken)
    {
        var container = request.NewContainer(await ContainerNameAsync(pod));
        await WarnAsync(pod, container);
        var added = ApiJson.ToDocument(container);
        if (request.TargetContainer is { } target) added["targetContainerName"] = target;
        var spec = new JsonObject { ["ephemeralContainers"] = new JsonArray(added) };
        if (pod.Spec?.EphemeralContainers is [_, ..] earlier)
            spec["$setElementOrder/ephemeralContainers"] =
                new JsonArray([.. earlier.Select(c => c.Name).Append(container.Name).Select(name => new JsonObject { ["name"] = name })]);
        await session.SendAsync(HttpMethod.Patch, ApiPath.Of<Pod>(pod.Namespace, pod.Name, "ephemeralcontainers") + Manager,
            new JsonObject { ["spec"] = spec }, PatchMediaTypes.StrategicMerge, cancellationToken);
        return (pod, container.Name);
    }

    /// <returns>No container if only images are changed.</returns>
    private async Task<(Pod, string?)> CopyAsync(Pod original, PodCopy copy, CancellationToken cancellationToken)
    {
        var (pod, name) = (copy.Of(original), (string?)null);
        if (request.Image is not null || (request.Container is { } existing && pod.Spec.FindContainer(existing) is not null))
        {
            pod = request.WithContainer(pod, name = await ContainerNameAsync(pod));
            await WarnAsync(pod, pod.Spec!.Containers.FirstOrDefault(c => c.Name == name));
        }
        else if (copy.Images.Count == 0)
        {
            throw new CommandException("you must specify image when creating new container");
        }

        var created = await session.CreateAsync(ApiPath.Of<Pod>(original.Namespace) + Manager, pod, cancellationToken);
        if (copy.ReplacesOriginal)
            await session.SendAsync(HttpMethod.Delete, ApiPath.Of<Pod>(original.Namespace, original.Name),
                new JsonObject { ["apiVersion"] = "v1", ["kind"] = "DeleteOptions", ["gracePeriodSeconds"] = 0 }, null, cancellationToken);
        return (created, name);
    }

    private async Task<(Pod, string?)> OnNodeAsync(string node, CancellationToken cancellationToken)
    {
        var (name, container) = ($"node-debugger-{node}-{Suffix()}", request.Container ?? "debugger");
        await SayAsync($"Creating debugging pod {name} with container {container} on node {node}.");
        var pod = request.ForNode(node, name, container);
        return (await session.CreateAsync(ApiPath.Of<Pod>(session.Namespace) + Manager, pod, cancellationToken), container);
    }

    private async Task<string> ContainerNameAsync(Pod pod)
    {
        if (request.Container is { } name) return name;
        do name = $"debugger-{Suffix()}";
        while (pod.Spec.FindContainer(name) is not null);
        await SayAsync($"Defaulting debug container name to {name}.");
        return name;
    }

    private Task SayAsync(string text) => request.IsQuiet ? Task.CompletedTask : Console.Out.WriteLineAsync(text);

    private static Task WarnAsync(Pod pod, Container? container) => !DebugPods.LacksRoot(pod, container)
        ? Task.CompletedTask
        : Console.Error.WriteLineAsync("Warning: Non-root user is configured for the entire target Pod, and some capabilities granted by "
            + "debug profile may not work. Please consider using \"--custom\" with a custom profile that specifies "
            + "\"securityContext.runAsUser: 0\".");

    private static string Suffix() => RandomNumberGenerator.GetString("bcdfghjklmnpqrstvwxz2456789", 5);
}
