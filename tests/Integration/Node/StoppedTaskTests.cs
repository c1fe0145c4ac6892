using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Machinery.Grpc.Client;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Integration.Tests.Node;

/// <summary>The deletion of a task was interrupted after the runtime had removed a part of its state.</summary>
public sealed class StoppedTaskTests
{
    [Fact]
    public async Task Containers_whose_state_is_gone_are_ended_with_their_exit_codes()
    {
        using var signals = new TemporaryFolder();
        var container = $$"""
            image: "busybox:1.35", imagePullPolicy: Never, volumeMounts: [{name: v, mountPath: /v}],
                 command: [sh, -c, "until [ -e /v/end ]; do sleep 0.2; done; exit 3"]
            """;
        await using var node = await RunningNode.StartAsync($$"""
              restartPolicy: Never
              volumes: [{name: v, hostPath: {path: {{signals.Path}} } }]
              containers:
              - {name: emptied, {{container}} }
              - {name: removed, {{container}} }

            """, runc: await RunningContainerd.CrunAsync(signals));
        await node.SeeAsync(s => s.ContainerStatuses is [{ State.Running: not null }, { State.Running: not null }]);
        var runtime = new CriRuntime(node.Channel, TimeProvider.System);
        foreach (var running in await runtime.ListContainersAsync(null, default))
        {
            var state = Path.Combine(node.NodeFolder, "crun", ContainerdNamespace.Name, running.Id);
            Directory.Delete(state, recursive: true);
            if (running.Metadata.Name == "emptied") Directory.CreateDirectory(state);
        }

        await File.WriteAllTextAsync(signals["end"], "");

        // The kubelet does the same, but less often.
        var tasks = new StoppedTasks(node.Channel, TimeProvider.System, NullLogger.Instance);
        await node.WaitUntilAsync(async () =>
        {
            await tasks.RunOnceAsync(default);
            return (await runtime.ListContainersAsync(null, default)).All(c => c.State == Runtime.V1.ContainerState.ContainerExited);
        });
        await node.SeeAsync(s => s.ContainerStatuses!.All(c => c.State?.Terminated?.ExitCode == 3));
    }
}
