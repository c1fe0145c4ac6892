using MiniKube.Machinery.Api.Types.Apps;

namespace MiniKube.Cli.Mk.Mysteries.Cases;

internal sealed class WrongTargetPort() : Mystery("launch-day", Grade.Easy, "A new application refuses all connections")
{
    public override Story Tell(Cast cast) => new()
    {
        Report = $"""
            We launch today, and every request to `http://{cast.App}` in the namespace `{cast.Namespace}` ends with "connection refused".
            The rollout was successful, and it works on my laptop.
            """,
        Hints =
        [
            "The pods are ready, so something can connect to them. How does its connection differ from yours?",
            $"Compare `{cast.Kubectl("get endpointslices")}` with `{cast.Kubectl($"exec deployment/{cast.App} -- netstat -ltn")}`.",
            $"The Service forwards to port {Port(cast)}, but the server listens on 8080. Correct its `targetPort`.",
        ],
        Cause = $"""
            The Service was copied from an application that listens on port {Port(cast)}. Kubernetes does not check that anything listens
            on a target port, and the readiness probe has a port of its own. A named port keeps the two from drifting apart.
            """,
        Investigation = [cast.Kubectl("get endpointslices"), cast.Kubectl($"exec deployment/{cast.App} -- netstat -ltn")],
        Repair = [cast.Kubectl($$$"""patch service {{{cast.App}}} -p '{"spec":{"ports":[{"port":80,"targetPort":8080}]}}'""")],
    };

    public override async Task BreakAsync(Scene scene)
    {
        await scene.DeployAsync(App(scene));
        await scene.ExposeAsync(scene.Cast.App, targetPort: Port(scene.Cast));
        await scene.UntilRolledOutAsync(App(scene));
    }

    public override Task<string?> CheckAsync(Scene scene) => scene.CheckServiceAsync(App(scene));

    private static int Port(Cast cast) => cast.Ticket % 2 == 0 ? 8000 : 8088;

    private static Deployment App(Scene scene) => Workloads.Web(scene.Cast.App, 2);
}
