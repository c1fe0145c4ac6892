using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Authorization;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Rbac;

namespace MiniKube.Cli.Mk.Mysteries.Cases;

internal sealed class MissingPermission() : Mystery("new-feature", Grade.Medium, "A new release runs, but never becomes ready")
{
    private const string Script = """
        account=/var/run/secrets/kubernetes.io/serviceaccount
        url=https://$KUBERNETES_SERVICE_HOST/api/v1/namespaces/$(cat $account/namespace)/configmaps
        until echo "loading settings from $url"
          timeout 10 wget -q --no-check-certificate -O /tmp/settings --header "Authorization: Bearer $(cat $account/token)" $url
        do sleep 2; done

        """ + Workloads.Serve;

    public override Story Tell(Cast cast) => new()
    {
        Report = $"""
            The new release of `{cast.App}` in the namespace `{cast.Namespace}` runs, but never becomes ready. It passed all tests on the
            developer's machine, and we need its new feature today.
            """,
        Hints =
        [
            "What is the program waiting for? Its log tells you.",
            $"Who is the pod to the API server, and what may it do? See `{cast.Kubectl($"auth can-i --list --as {User(cast, cast.App)}")}`.",
            $"The Role `{cast.App}` allows `get` on ConfigMaps, but reading all of them is `list`. Add that verb, and nothing else.",
        ],
        Cause = """
            The old release read one ConfigMap by name, and the new one reads all of its namespace. Both are HTTP GET requests, but to RBAC
            the second is the verb `list`, which the Role lacked. The developer had tested as an administrator.
            """,
        Investigation = [cast.Kubectl($"logs deployment/{cast.App} --tail=4"), cast.Kubectl("describe rolebindings,roles")],
        Repair =
            [cast.Kubectl($$"""patch role {{cast.App}} --type=json -p '[{"op":"add","path":"/rules/0/verbs/-","value":"list"}]'""")],
    };

    public override async Task BreakAsync(Scene scene)
    {
        var (ns, name) = (scene.Cast.Namespace, scene.Cast.App);
        await scene.CreateAsync<ServiceAccount>(name, "");
        await scene.CreateAsync<ConfigMap>("settings", "data: {currency: EUR}");
        await scene.CreateAsync<Role>(name, "rules: [{apiGroups: [''], resources: [configmaps], verbs: [get]}]");
        await scene.CreateAsync<RoleBinding>(name, $$"""
            roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{name}}}
            subjects: [{kind: ServiceAccount, name: {{name}}, namespace: {{ns}}}]
            """);
        await scene.DeployAsync(App(scene));
        await scene.UntilEventAsync("Started");
        await scene.UntilAsync(async () =>
            (await scene.MkAsync($"logs -n {ns} deployment/{name}")).Output.Contains("403 Forbidden", StringComparison.Ordinal));
    }

    public override async Task<string?> CheckAsync(Scene scene)
    {
        if (await scene.FindAsync<Deployment>(scene.Cast.App) is not { } found) return Reasons.Removed;
        var (ns, account) = (scene.Cast.Namespace, Workloads.PodOf(found).ServiceAccountName ?? "default");
        (string Verb, string Resource, string Namespace)[] excessive =
        [
            ("get", "secrets", ns), ("list", "secrets", ns), ("create", "pods", ns), ("create", "configmaps", ns),
            ("update", "configmaps", ns), ("patch", "configmaps", ns), ("delete", "configmaps", ns), ("list", "configmaps", "kube-system"),
        ];
        foreach (var access in excessive)
        {
            if (await MayAsync(scene, account, access)) return Reasons.Weakened;
        }

        return await scene.CheckAsync(App(scene))
            ?? Reasons.Unless(await MayAsync(scene, account, ("list", "configmaps", ns)), Reasons.Cause);
    }

    /// <summary>Deletes the bindings that the learner has made only for the mystery's accounts. They would outlive the namespace, and
    /// grant their rights to the next one of its name.</summary>
    public override async Task RestoreObjectsAsync(Scene scene)
    {
        var bindings = scene.Client.Resource<ClusterRoleBinding>();
        var started = MysteryState.Find(scene.Cluster.Paths)?.Started;
        foreach (var binding in (await bindings.ListAsync(null, null, scene.CancellationToken)).Items)
        {
            if (binding.Metadata!.CreationTimestamp?.Value >= started && binding.Subjects is { Count: > 0 } subjects
                && subjects.All(s => s.Kind == "ServiceAccount" && s.Namespace == scene.Cast.Namespace))
                await bindings.DeleteAsync(null, binding.Metadata.Name!, null, scene.CancellationToken);
        }
    }

    private static async Task<bool> MayAsync(Scene scene, string account, (string Verb, string Resource, string Namespace) access) =>
        await scene.CreateAsync(new SubjectAccessReview
        {
            Spec = new()
            {
                User = User(scene.Cast, account),
                Groups = ["system:authenticated", "system:serviceaccounts", $"system:serviceaccounts:{scene.Cast.Namespace}"],
                ResourceAttributes = new() { Verb = access.Verb, Resource = access.Resource, Namespace = access.Namespace },
            },
        }) is { Status.Allowed: true };

    private static string User(Cast cast, string account) => $"system:serviceaccount:{cast.Namespace}:{account}";

    private static Deployment App(Scene scene) =>
        Workloads.Web(scene.Cast.App, 1, Script).WithPod(p => p with { ServiceAccountName = scene.Cast.App });
}
