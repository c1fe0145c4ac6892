namespace MiniKube.Integration.Tests.Node;

/// <summary>Exec probes and hooks with the real containerd.</summary>
public sealed class CommandTests
{
    [Fact]
    public async Task A_command_runs_like_its_container_and_can_print_more_than_the_runtime_would_return()
    {
        await using var node = await StartAsync(60, "echo $(id -u) $A $PWD $(grep CapBnd /proc/self/status); "
            + "dd if=/dev/zero bs=1M count=20; dd if=/dev/zero bs=1M count=20 >&2; exit 1");
        await node.HearAsync("Readiness probe failed: 7 b /bin CapBnd: 0000000000000000");
    }

    [Fact]
    public async Task The_standard_error_of_a_command_follows_its_output()
    {
        await using var node = await StartAsync(60, "printf second >&2; printf first-; exit 1");
        await node.HearAsync("Readiness probe failed: first-second");
    }

    [Fact]
    public async Task A_command_is_killed_when_it_times_out()
    {
        // Succeeds if the process of the first attempt is gone.
        await using var node = await StartAsync(1, "[ -s /dev/shm/p ] && exec test ! -e /proc/$(cat /dev/shm/p); "
            + "echo $$ >/dev/shm/p; exec sleep 999");
        await node.HearAsync("timed out after 1s");
        await node.SeeAsync(s => s.ContainerStatuses?[0].Ready == true);
    }

    [Fact]
    public async Task A_child_cannot_keep_the_output_of_a_command_open()
    {
        await using var node = await StartAsync(1, "sleep 999 &");
        await node.SeeAsync(s => s.ContainerStatuses?[0].Ready == true);
    }

    private static Task<RunningNode> StartAsync(int timeout, string probe) => RunningNode.StartAsync($$"""
          containers:
          - name: main
            image: busybox:1.35
            imagePullPolicy: Never
            command: [sleep, "999"]
            tty: true
            workingDir: /bin
            env: [{name: A, value: b}]
            securityContext: {capabilities: {drop: [ALL]}, runAsUser: 7}
            readinessProbe: {exec: {command: [sh, -c, "{{probe}}"]}, periodSeconds: 1, timeoutSeconds: {{timeout}} }

        """);
}
