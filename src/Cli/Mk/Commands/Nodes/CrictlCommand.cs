using System.CommandLine;
using Grpc.Core;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Status;
using MiniKube.Machinery.Grpc.Client;
using Runtime.V1;
using RuntimeClient = Runtime.V1.RuntimeService.RuntimeServiceClient;

namespace MiniKube.Cli.Mk.Commands.Nodes;

/// <summary>The commands of <c>crictl</c> with which operators look at containers while the API does not respond. Debian has no package of
/// the original, which also works in the shell of <c>mk ssh</c>.</summary>
public sealed class CrictlCommand(TimeProvider time)
{
    private const int ShortId = 13;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly Option<bool> _all = new("--all", "-a") { Description = "also show containers that have ended" };
    private readonly Option<bool> _quiet = new("--quiet", "-q") { Description = "only show ids" };
    private readonly Option<string?> _name = new("--name") { Description = "only show those whose name contains this" };
    private readonly Option<int?> _tail = new("--tail") { Description = "the number of lines to show from the end of the log" };
    private readonly Option<bool> _follow = new("--follow", "-f") { Description = "follow the log" };
    private readonly Argument<string> _id = new("CONTAINER-ID");

    public static Command Build(TimeProvider time)
    {
        var crictl = new CrictlCommand(time);
        var command = new Command("crictl", "Look at the containers of a node, without the API")
        {
            Bind(new Command("ps", "List containers") { crictl._all, crictl._quiet, crictl._name }, crictl.ContainersAsync),
            Bind(new Command("pods", "List pods") { crictl._quiet, crictl._name }, crictl.PodsAsync),
            Bind(new Command("logs", "Fetch the log of a container") { crictl._id, crictl._tail, crictl._follow }, crictl.LogsAsync),
            Bind(new Command("inspect", "Show the status of a container") { crictl._id }, crictl.InspectAsync),
            Bind(new Command("stop", "Stop a running container") { crictl._id }, crictl.StopAsync),
        };
        command.Hidden = !SshCommand.IsOnNode;
        return command;
    }

    /// <summary>A machine is its node, so it needs no <c>mk ssh</c>. Null for other clusters.</summary>
    private static string? MachineEndpoint(KindTable kinds)
    {
        var paths = ClusterPaths.From(null);
        return ClusterSpec.Load(paths) is { } spec ? kinds.Of(spec).Targets().DefaultRuntimeEndpoint(paths) : null;
    }

    private static Command Bind(Command command, Func<RuntimeClient, ParseResult, CallOptions, Task> run)
    {
        command.SetAction(async (arguments, cancellationToken) =>
        {
            var endpoint = Environment.GetEnvironmentVariable("CONTAINER_RUNTIME_ENDPOINT") ?? MachineEndpoint(command.Kinds)
                ?? throw new CommandException("this command is for the shell of `mk ssh NODE`");
            using var channel = GrpcChannels.Open(endpoint);
            try
            {
                await run(new RuntimeClient(channel), arguments,
                    new(deadline: DateTime.UtcNow + Timeout, cancellationToken: cancellationToken));
            }
            catch (RpcException e) when (!cancellationToken.IsCancellationRequested)
            {
                throw new CommandException(e.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded
                    ? $"the container runtime does not respond at {endpoint}; see `systemctl status containerd`"
                    : e.Status.Detail);
            }
        });
        return command;
    }

    private async Task ContainersAsync(RuntimeClient runtime, ParseResult arguments, CallOptions call)
    {
        var containers = (await runtime.ListContainersAsync(new ListContainersRequest(), call)).Containers
            .Where(c => (arguments.GetValue(_all) || c.State == ContainerState.ContainerRunning) && IsNamed(c.Metadata.Name, arguments))
            .OrderByDescending(c => c.CreatedAt);
        await PrintAsync(arguments, ["CONTAINER", "IMAGE", "CREATED", "STATE", "NAME", "ATTEMPT", "POD ID", "POD", "NAMESPACE"],
            containers.Select(c => (c.Id, new[]
            {
                Short(c.ImageRef.Split(':')[^1]), Ago(c.CreatedAt), c.State.ToString()["Container".Length..], c.Metadata.Name,
                $"{c.Metadata.Attempt}", Short(c.PodSandboxId), c.Labels.GetValueOrDefault("io.kubernetes.pod.name", ""),
                c.Labels.GetValueOrDefault("io.kubernetes.pod.namespace", ""),
            })));
    }

    private async Task PodsAsync(RuntimeClient runtime, ParseResult arguments, CallOptions call)
    {
        var pods = (await runtime.ListPodSandboxAsync(new ListPodSandboxRequest(), call)).Items
            .Where(p => IsNamed(p.Metadata.Name, arguments)).OrderByDescending(p => p.CreatedAt);
        await PrintAsync(arguments, ["POD ID", "CREATED", "STATE", "NAME", "NAMESPACE", "ATTEMPT"], pods.Select(p => (p.Id, new[]
        {
            Ago(p.CreatedAt), p.State == PodSandboxState.SandboxReady ? "Ready" : "NotReady", p.Metadata.Name, p.Metadata.Namespace,
            $"{p.Metadata.Attempt}",
        })));
    }

    private async Task LogsAsync(RuntimeClient runtime, ParseResult arguments, CallOptions call)
    {
        var container = await runtime.ContainerStatusAsync(new ContainerStatusRequest { ContainerId = arguments.GetValue(_id) }, call);
        await LogTail.CopyAsync(container.Status.LogPath, arguments.GetValue(_tail) is >= 0 and var lines ? lines : null,
            arguments.GetValue(_follow), Console.Out, time, call.CancellationToken);
    }

    private async Task InspectAsync(RuntimeClient runtime, ParseResult arguments, CallOptions call)
    {
        var container = await runtime.ContainerStatusAsync(new ContainerStatusRequest { ContainerId = arguments.GetValue(_id) }, call);
        await Console.Out.WriteLineAsync(PrettyJson.Format(System.Text.Json.Nodes.JsonNode.Parse(container.ToString())!),
            CancellationToken.None);
    }

    private async Task StopAsync(RuntimeClient runtime, ParseResult arguments, CallOptions call)
    {
        await runtime.StopContainerAsync(new StopContainerRequest { ContainerId = arguments.GetValue(_id) }, call);
        await Console.Out.WriteLineAsync(arguments.GetValue(_id), CancellationToken.None);
    }

    private Task PrintAsync(ParseResult arguments, string[] header, IEnumerable<(string Id, string[] Cells)> rows) =>
        Console.Out.WriteAsync(arguments.GetValue(_quiet)
            ? string.Concat(rows.Select(r => r.Id + "\n"))
            : TextTable.Format(header, rows.Select(r => (string[])[Short(r.Id), .. r.Cells])));

    private bool IsNamed(string name, ParseResult arguments) => name.Contains(arguments.GetValue(_name) ?? "", StringComparison.Ordinal);

    private string Ago(long nanoseconds) => Age.Short(time.GetUtcNow() - DateTimeOffset.UnixEpoch.AddTicks(nanoseconds / 100)) + " ago";

    private static string Short(string id) => id[..Math.Min(id.Length, ShortId)];
}
