using Microsoft.AspNetCore.Http;

namespace MiniKube.Node.Kubelet.Server;

/// <summary>Who may use the kubelet's port: the API server, and the cluster's administrators.</summary>
public static class KubeletAuthorization
{
    private static readonly string[] Users = ["kube-apiserver-kubelet-client"];
    private static readonly string[] Groups = ["system:masters", "kubeadm:cluster-admins"];

    /// <summary>For the refusal, because administrators expect that a role binding would help.</summary>
    public static string Requirement { get; } =
        $"a client certificate must have CN={string.Join(" or CN=", Users)} or O={string.Join(" or O=", Groups)}; roles are not checked";

    public static bool Allows(string user, IReadOnlyCollection<string> groups) => Users.Contains(user) || groups.Any(Groups.Contains);

    /// <summary>The group <c>system:monitoring</c> may read metrics, and nothing else.</summary>
    public static bool AllowsMonitoring(IReadOnlyCollection<string> groups, HttpRequest request) =>
        groups.Contains("system:monitoring") && HttpMethods.IsGet(request.Method) && request.Path.StartsWithSegments("/metrics");
}
