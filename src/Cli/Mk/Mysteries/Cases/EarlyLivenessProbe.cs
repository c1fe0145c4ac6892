using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Mysteries.Cases;

internal sealed class EarlyLivenessProbe() : Mystery("groundhog-day", Grade.Easy, "An application crashes without an error")
{
    private const int MaxDetectionSeconds = 300;

    public override Story Tell(Cast cast) => new()
    {
        Report = $"""
            `{cast.App}` in the namespace `{cast.Namespace}` restarts again and again, and its log shows no error. The same program runs
            fine outside the cluster, so we will not change it.
            """,
        Hints =
        [
            "Does the program end by itself, or does something end it?",
            $"Read the events in `{cast.Kubectl("describe pods")}`, and see in the log how far the program gets.",
            "The program needs 15 seconds to start, and its liveness probe gives up after 4. Add a `startupProbe`.",
        ],
        Cause = """
            The product list has grown, and loading it now takes longer than the liveness probe waits. The kubelet killed each container
            before it could listen. A startup probe holds the liveness probe back until the program has started, so a program that hangs
            later is still restarted quickly.
            """,
        Investigation = [cast.Kubectl("describe pods | grep -i -e liveness -e 'exit code'"), cast.Kubectl($"logs deployment/{cast.App}")],
        Repair =
        [
            cast.Kubectl($"patch deployment {cast.App} -p ") + """'{"spec":{"template":{"spec":{"containers":[{"name":"web","""
                + "\"startupProbe\":" + """{"httpGet":{"port":8080},"periodSeconds":2,"failureThreshold":60}}]}}}}'""",
        ],
    };

    public override async Task BreakAsync(Scene scene)
    {
        await scene.DeployAsync(App(scene));
        await scene.UntilAsync(async () => (await scene.PodsAsync()).Any(p => p.Restarts > 0));
    }

    public override Task<string?> CheckAsync(Scene scene) =>
        scene.CheckAsync(App(scene), guard: found => Reasons.Unless(Detects(Workloads.ContainerOf(found).LivenessProbe), Reasons.Weakened));

    /// <summary>Whether a probe would still notice a server that has stopped.</summary>
    internal static bool Detects(Probe? probe) => probe is { HttpGet: not null } or { TcpSocket: not null }
        && (probe.InitialDelaySeconds ?? 0) + ((long)(probe.PeriodSeconds ?? 10) * (probe.FailureThreshold ?? 3)) <= MaxDetectionSeconds;

    private static Deployment App(Scene scene) =>
        Workloads.Web(scene.Cast.App, 1, $"for i in $(seq 15); do echo loading products, part $i of 15; sleep 1; done; {Workloads.Serve}")
            .WithContainer(c => c with { LivenessProbe = c.ReadinessProbe! with { PeriodSeconds = 2, FailureThreshold = 2 } });
}
