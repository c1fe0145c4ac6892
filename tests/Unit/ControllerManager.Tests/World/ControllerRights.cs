using System.Net;
using System.Text;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Authorization.Bootstrap;
using MiniKube.ControlPlane.ApiServer.Authorization.Rbac;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Rbac;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.ControllerManager.Tests.World;

/// <summary>Refuses what the standard roles do not allow the controller manager, as the API server of a cluster does.</summary>
internal sealed class ControllerRights : DelegatingHandler
{
    private static readonly UserInfo User = new() { Name = "system:kube-controller-manager" };

    private static readonly StandardRole[] Roles =
    [
        .. (from binding in StandardBindings.All
            where binding.Subjects.Any(s => s.Kind == "User" && s.Name == User.Name)
            from role in ComponentRoles.All.Concat(ControllerRoles.All).Concat(NamespacedRoles.All)
            where role.Name == binding.Role && role.Namespace == binding.Namespace
            select role),
        .. AddonRoles(),
    ];

    private readonly InMemoryApi _api;

    public ControllerRights(InMemoryApi api)
        : base(api) => _api = api;

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (ApiPath.Parse(request.RequestUri!.AbsolutePath) is not { } path || IsAllowed(VerbOf(request, path), path))
            return base.SendAsync(request, cancellationToken);
        var resource = path.Subresource.Length == 0 ? path.Kind.Plural : $"{path.Kind.Plural}/{path.Subresource}";
        _api.Problem = $"{request.Headers.UserAgent} may not {VerbOf(request, path)} {resource}: its role in ControllerRoles.cs lacks that";
        var refusal = ApiErrors.Forbidden(new GroupResource(path.Kind.Group, path.Kind.Plural), path.Name, _api.Problem);
        return Task.FromResult(new HttpResponseMessage(HttpStatusCode.Forbidden)
        {
            Content = new StringContent(Encoding.UTF8.GetString(refusal.ToUtf8Json()), Encoding.UTF8, "application/json"),
        });
    }

    /// <summary>The roles that the manifest of the gateway binds to the controller manager.</summary>
    private static IEnumerable<StandardRole> AddonRoles()
    {
        using var manifest = new StreamReader(typeof(ControllerRights).Assembly.GetManifestResourceStream("gateway.yaml")!);
        var objects = YamlDocuments.Parse(manifest.ReadToEnd());
        return from binding in objects.Where(o => o["roleRef"] is not null).Select(o => ApiJson.FromDocument<RoleBinding>(o))
               where binding.Subjects!.Any(s => s.Kind == "User" && s.Name == User.Name)
               from role in objects.Where(o => o["rules"] is not null).Select(o => ApiJson.FromDocument<Role>(o))
               where role.Name == binding.RoleRef!.Name && role.Namespace == binding.Namespace
               select new StandardRole(role.Name, role.Rules!, Namespace: role.Namespace);
    }

    private static bool IsAllowed(string verb, ApiPath path)
    {
        var request = new AuthorizationAttributes
        {
            User = User,
            Verb = verb,
            IsResourceRequest = true,
            Group = path.Kind.Group,
            Resource = path.Kind.Plural,
            Subresource = path.Subresource,
            Name = path.Name,
        };
        return Roles.Where(r => r.Namespace.Length == 0 || r.Namespace == path.Namespace)
            .Any(r => r.Rules.Any(rule => RuleMatching.Allows(rule, request)));
    }

    private static string VerbOf(HttpRequestMessage request, ApiPath path) => request.Method.Method switch
    {
        "GET" => path.Name.Length > 0 ? "get" : request.RequestUri!.Query.Contains("watch=", StringComparison.Ordinal) ? "watch" : "list",
        "POST" => "create",
        "PUT" => "update",
        "PATCH" => "patch",
        _ => path.Name.Length > 0 ? "delete" : "deletecollection",
    };
}
