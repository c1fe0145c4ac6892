using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.FlowControl;

namespace MiniKube.ControlPlane.ApiServer.FlowControl;

/// <summary>The flow schemas that every cluster has. They are those of Kubernetes, and one for the proxies of nodes, which do not have to
/// compete with users here.</summary>
public static class DefaultSchemas
{
    private const string ByUser = "ByUser";
    private const string ByNamespace = "ByNamespace";
    private static readonly string[] Any = ["*"];
    private static readonly string[] Election = ["get", "create", "update"];
    private static readonly Subject[] Everyone = [Group("system:unauthenticated"), Group("system:authenticated")];
    private static readonly Subject[] Managers = [User("system:kube-controller-manager"), User("system:kube-scheduler")];

    public static IReadOnlyList<FlowSchema> All { get; } =
    [
        Schema("exempt", 1, "exempt", null, Everything(Group("system:masters"))),
        Schema("probes", 2, "exempt", null, new PolicyRulesWithSubjects
        {
            Subjects = Everyone,
            NonResourceRules = [new NonResourcePolicyRule { Verbs = ["get"], NonResourceURLs = ["/healthz", "/readyz", "/livez"] }],
        }),
        Schema("system-leader-election", 100, "leader-election", ByUser,
            Resources([.. Managers, Account("*")], Election, "coordination.k8s.io", ["leases"], "*")),
        Schema("endpoint-controller", 150, "workload-high", ByUser, Resources(
            [Managers[0], Account("endpoint-controller"), Account("endpointslicemirroring-controller")], ["get", "create", "update"], "",
            ["endpoints"], "*")),
        Schema("workload-leader-election", 200, "leader-election", ByUser,
            Resources([Account("*")], Election, "coordination.k8s.io", ["leases"], "*")),
        Schema("system-node-high", 400, "node-high", ByUser,
            Resources([Group("system:nodes")], Any, "", ["nodes", "nodes/status"]),
            Resources([Group("system:nodes")], Any, "coordination.k8s.io", ["leases"], "*")),
        Schema("system-nodes", 500, "system", ByUser, Everything(Group("system:nodes"))),
        Schema("system-node-proxies", 600, "system", ByUser, Everything(User("system:kube-proxy"))),
        Schema("kube-controller-manager", 800, "workload-high", ByNamespace, Everything(Managers[0])),
        Schema("kube-scheduler", 800, "workload-high", ByNamespace, Everything(Managers[1])),
        Schema("kube-system-service-accounts", 900, "workload-high", ByNamespace, Everything(Account("*"))),
        Schema("service-accounts", 9000, "workload-low", ByUser, Everything(Group("system:serviceaccounts"))),
        Schema("global-default", 9900, "global-default", ByUser, Everything(Everyone)),
        Schema("catch-all", 10000, "catch-all", ByUser, Everything(Everyone)),
    ];

    /// <summary>Whether the schema always applies as it is here.</summary>
    public static bool IsMandatory(string name) => name is DefaultLevels.Exempt or DefaultLevels.CatchAll;

    internal static ObjectMeta Meta(string name) => new()
    {
        Name = name,
        Annotations = new Dictionary<string, string> { [FlowBootstrap.AutoUpdate] = "true" },
    };

    private static FlowSchema Schema(string name, int precedence, string level, string? distinguisher,
        params PolicyRulesWithSubjects[] rules) => new()
        {
            ApiVersion = FlowConfiguration.Group + "/v1",
            Kind = "FlowSchema",
            Metadata = Meta(name),
            Spec = new FlowSchemaSpec
            {
                MatchingPrecedence = precedence,
                PriorityLevelConfiguration = new PriorityLevelConfigurationReference { Name = level },
                DistinguisherMethod = distinguisher is null ? null : new FlowDistinguisherMethod { Type = distinguisher },
                Rules = rules,
            },
        };

    private static PolicyRulesWithSubjects Everything(params Subject[] subjects) => new()
    {
        Subjects = subjects,
        ResourceRules = [new ResourcePolicyRule { Verbs = Any, ApiGroups = Any, Resources = Any, ClusterScope = true, Namespaces = Any }],
        NonResourceRules = [new NonResourcePolicyRule { Verbs = Any, NonResourceURLs = Any }],
    };

    /// <param name="ns">Null for resources without a namespace.</param>
    private static PolicyRulesWithSubjects Resources(Subject[] subjects, string[] verbs, string group, string[] resources,
        string? ns = null) => new()
        {
            Subjects = subjects,
            ResourceRules =
            [
                new ResourcePolicyRule
                {
                    Verbs = verbs,
                    ApiGroups = [group],
                    Resources = resources,
                    ClusterScope = ns is null ? true : null,
                    Namespaces = ns is null ? null : [ns],
                },
            ],
        };

    private static Subject User(string name) => new() { Kind = "User", User = new UserSubject { Name = name } };

    private static Subject Group(string name) => new() { Kind = "Group", Group = new GroupSubject { Name = name } };

    private static Subject Account(string name) => new()
    {
        Kind = "ServiceAccount",
        ServiceAccount = new ServiceAccountSubject { Name = name, Namespace = "kube-system" },
    };
}
