using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;
using Containerd.Tasks.V1;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using Grpc.Net.Client;
using MiniKube.Machinery.Grpc.Client;
using MiniKube.Node.Kubelet.Protections.Turns;
using MiniKube.Node.Kubelet.Runtime;
using static MiniKube.Node.Kubelet.Runtime.CriRuntime;
using Records = Containerd.Containers.V1;

namespace MiniKube.Node.Kubelet.Protections.Commands;

/// <summary>Runs commands with containerd's own API, because the CRI has no safe call for it: ExecSync keeps up to 32 MiB of output for
/// as long as any process of the pod holds the pipe, and Exec cannot kill a command. Other runtimes get ExecSync.</summary>
/// <param name="folder">Where the pipes of a pod are created, given its UID. The runtime must see the same folder.</param>
public sealed class ContainerdCommands(
    GrpcChannel channel, IContainerRuntime runtime, StartQueue? queue, Func<string, string> folder, TimeProvider time) : IContainerCommands
{
    private const string ProcessType = "types.containerd.io/opencontainers/runtime-spec/1/Process";
    private const uint SigKill = 9;

    /// <summary>Extra time for runtime calls, added to the command's timeout.</summary>
    private static readonly TimeSpan Allowance = TimeSpan.FromSeconds(10);

    /// <summary>How long children can hold up a command that has exited, by keeping its output open. A postStart hook has no timeout.
    /// </summary>
    private static readonly TimeSpan MaxOutputWait = TimeSpan.FromMinutes(10);

    private readonly Records.Containers.ContainersClient _containers = new(channel);
    private readonly Tasks.TasksClient _tasks = new(channel);

    public async Task<Cri.ExecSyncResponse> RunAsync(Pod pod, string containerId, IReadOnlyList<string> command, TimeSpan timeout,
        CancellationToken cancellationToken)
    {
        var process = new ProcessRequest { ContainerId = containerId, ExecId = Random.Shared.GetHexString(64, lowercase: true) };
        // A caller that cancels does not wait for the removal of the process, because the pod can delay that. The run may then fail,
        // because its pod is gone.
        var run = RunAsync(pod, process, command, timeout, cancellationToken);
        _ = run.ContinueWith(static t => t.Exception, CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted, TaskScheduler.Default);
        try
        {
            return await run.WaitAsync(cancellationToken);
        }
        catch (RuntimeException e) when (e.Code == "Unimplemented")
        {
            return await runtime.ExecSyncAsync(containerId, command, timeout, cancellationToken);
        }
        catch (RuntimeException e) when (e.Code == "DeadlineExceeded")
        {
            throw new TimeoutException(e.Message, e);
        }
    }

    private async Task<Cri.ExecSyncResponse> RunAsync(Pod pod, ProcessRequest process, IReadOnlyList<string> command, TimeSpan timeout,
        CancellationToken cancellationToken)
    {
        var path = Path.Combine(Directory.CreateDirectory(folder(pod.Uid)).FullName, process.ExecId);
        using var stdout = new OutputPipe(path);
        using var stderr = new OutputPipe(path + "-stderr");
        using var stopReading = new CancellationTokenSource(Timeout.InfiniteTimeSpan, time);
        Task<ByteString[]> ReadAsync(int limit) =>
            Task.WhenAll(stdout.ReadAsync(limit, stopReading.Token), stderr.ReadAsync(limit, stopReading.Token));
        Task<ByteString[]>? output = null;
        Task<WaitResponse>? exit = null;
        try
        {
            Task PrepareAsync() => CreateAsync(process, command, (stdout.Path, stderr.Path), timeout, cancellationToken);
            await (queue?.CommandAsync(pod, PrepareAsync, cancellationToken) ?? PrepareAsync());
            await StartAsync(process, timeout, cancellationToken);
            output = ReadAsync(IContainerCommands.MaxOutput);
            exit = Call(_tasks.WaitAsync(process, Options(timeout, cancellationToken)), cancellationToken);
            // Children that have inherited the output may use it until the timeout.
            await FinishAsync(exit, output).WaitAsync(timeout, time, cancellationToken);
        }
        catch (TimeoutException) when (exit?.IsCompleted == true)
        {
            // The command itself has ended in time.
        }
        finally
        {
            await RemoveAsync(process, kill: exit?.IsCompletedSuccessfully != true).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            // The runtime blocks forever if the output is not read.
            stopReading.CancelAfter(Allowance);
            await (output ??= ReadAsync(0));
        }
        var streams = await output;
        return new Cri.ExecSyncResponse { ExitCode = (int)(await exit).ExitStatus, Stdout = streams[0], Stderr = streams[1] };
    }

    private async Task FinishAsync(Task exit, Task output)
    {
        await exit;
        await output.WaitAsync(MaxOutputWait, time);
    }

    /// <summary>Words a failure as containerd's ExecSync does.</summary>
    private async Task StartAsync(ProcessRequest process, TimeSpan timeout, CancellationToken cancellationToken)
    {
        try
        {
            await Call(_tasks.StartAsync(process, Options(timeout, cancellationToken)), cancellationToken);
        }
        catch (RuntimeException e) when (e.Code == "Unknown")
        {
            throw new RuntimeException(e.Code, $"failed to exec in container: failed to start exec \"{process.ExecId}\": {e.Detail}", e);
        }
    }

    private async Task CreateAsync(ProcessRequest process, IReadOnlyList<string> command, (string Out, string Error) pipes,
        TimeSpan timeout, CancellationToken cancellationToken)
    {
        var options = Options(timeout, cancellationToken);
        var record = await Call(_containers.GetAsync(new() { Id = process.ContainerId }, options), cancellationToken);
        var request = new ExecProcessRequest
        {
            ContainerId = process.ContainerId,
            ExecId = process.ExecId,
            Stdout = pipes.Out,
            Stderr = pipes.Error,
            Spec = new Any { TypeUrl = ProcessType, Value = ProcessSpec(record.Container.Spec.Value, command) },
        };
        await Call(_tasks.ExecAsync(request, options), cancellationToken);
    }

    /// <summary>Runs with the same user, capabilities and environment as the container's main process, without a terminal.</summary>
    private static ByteString ProcessSpec(ByteString container, IReadOnlyList<string> command)
    {
        using var spec = JsonDocument.Parse(container.Memory);
        var first = spec.RootElement.GetProperty("process");
        var json = new ArrayBufferWriter<byte>(container.Length);
        using (var writer = new Utf8JsonWriter(json))
        {
            writer.WriteStartObject();
            foreach (var field in first.EnumerateObject().Where(f => f.Name is not ("args" or "terminal")))
            {
                writer.WritePropertyName(field.Name);
                writer.WriteRawValue(JsonMarshal.GetRawUtf8Value(field.Value), skipInputValidation: true);
            }
            writer.WriteStartArray("args");
            foreach (var argument in command) writer.WriteStringValue(argument);
            writer.WriteEndArray();
            writer.WriteEndObject();
        }
        return UnsafeByteOperations.UnsafeWrap(json.WrittenMemory);
    }

    /// <summary>Also closes the output of the process's children. If this fails, the process is removed with its container.</summary>
    private async Task RemoveAsync(ProcessRequest process, bool kill)
    {
        // The kill fails if the process has not started, or has just ended.
        if (kill) await KillAsync(process).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Call(_tasks.DeleteProcessAsync(process, Options()), CancellationToken.None);
    }

    private async Task KillAsync(ProcessRequest process)
    {
        var request = new KillRequest { ContainerId = process.ContainerId, ExecId = process.ExecId, Signal = SigKill };
        await Call(_tasks.KillAsync(request, Options()), CancellationToken.None);
        await Call(_tasks.WaitAsync(process, Options()), CancellationToken.None);
    }

    private CallOptions Options(TimeSpan timeout = default, CancellationToken cancellationToken = default) =>
        new([ContainerdNamespace.Header], (time.GetUtcNow() + timeout + Allowance).UtcDateTime, cancellationToken);
}
