using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Networking;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Cli.Mk.Mysteries.Cases;

internal sealed class BlockedDns() : Mystery("long-wait", Grade.Hard, "Requests time out between healthy applications")
{
    private const string Frontend = "storefront";
    private const string Forbidden = "accounting";

    public override Story Tell(Cast cast) => new()
    {
        Report = $"""
            Since this morning, `{Frontend}` in the namespace `{cast.Namespace}` times out whenever it calls `{cast.App}`. The other team
            says that `{cast.App}` is healthy, and that no request arrives. Neither program has changed.
            """,
        Hints =
        [
            $"Make the call yourself from a pod of `{Frontend}`, with `kubectl exec` and `wget`. Which steps does a request consist of?",
            $"It works by address, but not by name, and only these pods are affected. See `{cast.Kubectl("describe networkpolicies")}`.",
            $"The policy allows egress only to `{cast.App}`. Also allow port 53, UDP and TCP, to `kube-system`, but no more than that.",
        ],
        Cause = $"""
            A NetworkPolicy was added to keep `{Frontend}` away from `{Forbidden}`. Once an egress policy selects a pod, everything that it
            does not list is dropped, including queries to the cluster's DNS server. So the allowed connection was never attempted.
            """,
        Investigation =
        [
            cast.Kubectl($"logs deployment/{Frontend} --tail=4"),
            cast.Kubectl($"exec deployment/{Frontend} -- sh -c 'wget -qO- ${cast.App.ToUpperInvariant()}_SERVICE_HOST'"),
            cast.Kubectl("describe networkpolicies"),
        ],
        Repair =
        [
            cast.Kubectl($"patch networkpolicy {Frontend} --type=json -p ") + """'[{"op":"add","path":"/spec/egress/-","value":"""
                + """{"to":[{"namespaceSelector":{"matchLabels":{"kubernetes.io/metadata.name":"kube-system"}}}],"ports":"""
                + """[{"port":53,"protocol":"UDP"},{"port":53,"protocol":"TCP"}]}}]'""",
        ],
    };

    public override async Task BreakAsync(Scene scene)
    {
        await scene.ServeAsync(Workloads.Web(scene.Cast.App, 1), Workloads.Web(Forbidden, 1));
        await scene.CreateAsync<NetworkPolicy>(Frontend, $$"""
            spec:
              podSelector:
                matchLabels: {app: {{Frontend}}}
              policyTypes: [Egress]
              egress:
              - to:
                - podSelector:
                    matchLabels: {app: {{scene.Cast.App}}}
            """);
        await scene.ServeAsync(App(scene));
        await scene.UntilAsync(async () => !await ReachesAsync(scene, scene.Cast.App));
    }

    public override async Task<string?> CheckAsync(Scene scene) =>
        await scene.CheckAsync(App(scene), guard: found => Reasons.Unless(Workloads.PodOf(found).HostAliases is null or [], Reasons.Cause))
        ?? await scene.CheckServiceAsync(Workloads.Web(scene.Cast.App, 1))
        ?? await scene.CheckServiceAsync(Workloads.Web(Forbidden, 1))
        ?? Reasons.Unless(await ReachesAsync(scene, scene.Cast.App), Reasons.Symptom)
        ?? Reasons.Unless(await RunsAsync(scene, $"timeout 3 nslookup -type=a {Host(scene, Forbidden)}"), Reasons.Cause)
        ?? Reasons.Unless(!await ReachesAsync(scene, Forbidden), Reasons.Weakened);

    /// <summary>The final dot keeps the name from being tried with the search domains of the machine.</summary>
    private static string Host(Scene scene, string service) => $"{service}.{scene.Cast.Namespace}.svc.{ClusterNetwork.ClusterDomain}.";

    private static string Call(Scene scene, string service) => $"timeout 3 wget -qO- http://{Host(scene, service)}/";

    private static Task<bool> ReachesAsync(Scene scene, string service) => RunsAsync(scene, Call(scene, service));

    private static async Task<bool> RunsAsync(Scene scene, string command) =>
        (await scene.MkAsync($"exec -n {scene.Cast.Namespace} deployment/{Frontend} -- {command}")).ExitCode == 0;

    private static Deployment App(Scene scene) => Workloads.Web(Frontend, 1, $"""
        httpd -p 8080 -h /www
        while true; do
          {Call(scene, scene.Cast.App)} || echo "request to {scene.Cast.App} timed out"
          sleep 3
        done 2>/dev/null
        """);
}
