using System.Reflection;
using System.Text;

namespace MiniKube.Architecture.Tests;

/// <summary>Generates the manual's two pages of limits from the static <c>Limit</c> fields of all projects.</summary>
public sealed class LimitsPageTests
{
    private const string Generated =
        "<!-- Generated from the Limit fields in the code. To update it: MK_WRITE_LIMITS=1 ./mk test architecture -->\n";

    private const string OfEveryCluster = """
        # Limits of every cluster

        These limits guard access, or bound a component's own memory and threads, a pod's processes or the store's space.
        They lie far above real use. The [limits for tenants](limits-for-tenants.md) are off unless you turn them on.

        - An error or an event that a limit causes ends in `(MiniKube's limit NAME: AMOUNT)`. The store keeps etcd's words.
        - The metric `minikube_limit_reached_total{limit="NAME"}` counts how often a limit has refused, delayed or dropped something.
          It does not count the limits of the store, or those under "Clusters of mk up" and "The mk command".
        - Limits apply to each process separately, and Kubernetes does not have them.
        - The bounds of parsers, schemas and CEL are on [another page](maximum-sizes.md).

        """;

    private const string ForTenants = """
        # Limits for tenants

        These limits apply only in a cluster with [`--multi-tenant`](../secure/tenants.md). They refuse, delay, drop or evict what
        Kubernetes would serve, so that one user or namespace cannot take what the others need.
        They are reported like the [limits of every cluster](limits.md).

        Each client certificate counts as a user of its own, except that a node is one user. The service accounts of a namespace
        count as one user. A component's requests for custom resources and aggregated APIs count separately, and so do the control
        plane's writes for each namespace.

        """;

    /// <summary>The introductions already say this.</summary>
    private static readonly string[] WithoutLimit = ["No limit.", "Only the size of the object is limited."];

    private static readonly (string Project, string Title)[] Components =
    [
        ("ApiServer", "API server"), ("Store", "Store"), ("Scheduler", "Scheduler"), ("ControllerManager", "Controller manager"),
        ("CloudControllerManager", "Cloud controller manager"), ("Controllers", "Controllers of both managers"), ("Kubelet", "Kubelet"),
        ("Proxy", "Proxy"), ("Dns", "DNS"), ("Metrics", "Metrics server"), ("Storage", "Local provisioner"), ("Console", "Console"),
        ("Client", "Clients of the API"), ("Hosting", "Every component"), ("Cluster", "Clusters of mk up"),
        ("Mk", "The mk command"),
    ];

    private static readonly Lazy<List<Row>> Rows = new(() => [.. Repository.SourceProjects().SelectMany(p => Declared(p.Name, p.File))]);

    [Theory]
    [InlineData("limits.md", false)]
    [InlineData("limits-for-tenants.md", true)]
    public void The_page_is_what_the_code_declares(string name, bool isForTenants)
    {
        var (file, page) = (Path.Combine(Repository.Root, "docs", "reference", name), Page(isForTenants));
        if (Environment.GetEnvironmentVariable("MK_WRITE_LIMITS") is { Length: > 0 }) File.WriteAllText(file, page);
        Assert.Equal(page, File.ReadAllText(file));
    }

    [Fact]
    public void Every_limit_has_a_name_of_its_own_a_component_and_its_texts()
    {
        Assert.NotEmpty(Rows.Value);
        Assert.Empty(Rows.Value.CountBy(r => r.Name).Where(name => name.Value > 1).ToDictionary());
        Assert.All(Rows.Value, row =>
        {
            Assert.Matches("^[a-z0-9]+(-[a-z0-9]+)*$", row.Name);
            Assert.Contains(row.Project, Components.Select(c => c.Project));
            Assert.All([row.Rule, row.InKubernetes], text => Assert.EndsWith(".", text, StringComparison.Ordinal));
        });
    }

    private static string Page(bool isForTenants)
    {
        var page = new StringBuilder(Generated).Append(isForTenants ? ForTenants : OfEveryCluster);
        var rows = Rows.Value.FindAll(row => row.IsForTenants == isForTenants);
        foreach (var (project, title) in Components.Where(c => rows.Exists(r => r.Project == c.Project)))
        {
            page.Append("\n## ").Append(title).Append("\n\n| limit | amount | what it limits |\n|---|---|---|\n");
            foreach (var row in rows.Where(r => r.Project == project).OrderBy(r => r.Name, StringComparer.Ordinal))
            {
                var rule = WithoutLimit.Contains(row.InKubernetes) ? row.Rule : $"{row.Rule} *In Kubernetes:* {row.InKubernetes}";
                string[] cells = [$"`{row.Name}`", row.Amount, rule];
                page.Append("| ").AppendJoin(" | ", cells.Select(c => c.Replace("|", "\\|", StringComparison.Ordinal))).Append(" |\n");
            }
        }

        return page.ToString();
    }

    private static List<Row> Declared(string project, string assembly)
    {
        var loaded = BuiltAssembly.Load(assembly);

        // Only the types that declare a limit are loaded, because a library's folder lacks the packages that others need.
        using var module = Mono.Cecil.ModuleDefinition.ReadModule(assembly);
        return [.. module.GetTypes().SelectMany(type => type.Fields)
            .Where(field => field is { IsStatic: true, FieldType.FullName: "MiniKube.Machinery.Limits.Limit" })
            .Select(field => loaded.ManifestModule.ResolveField(field.MetadataToken.ToInt32())!)
            .Select(field => field.GetValue(null)!).Distinct()
            .Select(limit => new Row(project, Text(limit, "Name"), Text(limit, "Amount"), Text(limit, "Rule"), Text(limit, "InKubernetes"),
                (bool)Value(limit, "IsForTenants")))];
    }

    private static string Text(object limit, string property) => (string)Value(limit, property);

    private static object Value(object limit, string property) =>
        limit.GetType().GetProperty(property, BindingFlags.Public | BindingFlags.Instance)!.GetValue(limit)!;

    private sealed record Row(string Project, string Name, string Amount, string Rule, string InKubernetes, bool IsForTenants);
}
