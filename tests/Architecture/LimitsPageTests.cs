using System.Reflection;
using System.Text;

namespace MiniKube.Architecture.Tests;

/// <summary>Generates docs/reference/limits-against-abuse.md from the static <c>Limit</c> fields of all projects.</summary>
public sealed class LimitsPageTests
{
    private const string Introduction = """
        <!-- Generated from the Limit fields in the code. To update it: MK_WRITE_LIMITS=1 ./mk test architecture -->
        # Limits against abuse

        These are the limits that MiniKube adds to Kubernetes, so that one user, pod or node cannot take what the others need.

        - An error that a limit causes ends in `(MiniKube's limit NAME: AMOUNT)`. Those of the store keep etcd's words.
        - The metric `minikube_limit_reached_total{limit="NAME"}` counts how often a limit has refused, delayed or dropped something.
          It does not count what the store, the scheduler, the kernel, a script or the load balancer enforces.
        - Limits apply to each process separately.
        - Each client certificate counts as a user of its own, except that a node is one user.
          The service accounts of a namespace count as one user.
        - In the API server, limits per user count a component's requests for custom resources and aggregated APIs separately,
          and the control plane's writes separately for each namespace.
        - [`--protections=false`](../secure/model.md#test-clusters-without-the-protections) turns off most of those of the API server
          and the controller managers.
        - The bounds of parsers, schemas and CEL are on [another page](maximum-sizes.md).

        """;

    private static readonly (string Project, string Title)[] Components =
    [
        ("ApiServer", "API server"), ("Store", "Store"), ("Scheduler", "Scheduler"), ("ControllerManager", "Controller manager"),
        ("CloudControllerManager", "Cloud controller manager"), ("Controllers", "Controllers of both managers"), ("Kubelet", "Kubelet"),
        ("Proxy", "Proxy"), ("Dns", "DNS"), ("Metrics", "Metrics server"), ("Storage", "Local provisioner"), ("Console", "Console"),
        ("Client", "Clients of the API"), ("Hosting", "Every component"), ("Cluster", "Clusters of mk up"),
    ];

    private static readonly Lazy<List<Row>> Rows = new(() => [.. Repository.SourceProjects().SelectMany(p => Declared(p.Name, p.File))]);

    [Fact]
    public void The_page_is_what_the_code_declares()
    {
        var (file, page) = (Path.Combine(Repository.Root, "docs", "reference", "limits-against-abuse.md"), Page());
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

    private static string Page()
    {
        var page = new StringBuilder(Introduction);
        foreach (var (project, title) in Components.Where(c => Rows.Value.Exists(r => r.Project == c.Project)))
        {
            page.Append("\n## ").Append(title).Append("\n\n| limit | amount | what it limits | in Kubernetes |\n|---|---|---|---|\n");
            foreach (var row in Rows.Value.Where(r => r.Project == project).OrderBy(r => r.Name, StringComparer.Ordinal))
            {
                string[] cells = [$"`{row.Name}`", row.Amount, row.Rule, row.InKubernetes];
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
            .Select(limit =>
                new Row(project, Text(limit, "Name"), Text(limit, "Amount"), Text(limit, "Rule"), Text(limit, "InKubernetes")))];
    }

    private static string Text(object limit, string property) =>
        (string)limit.GetType().GetProperty(property, BindingFlags.Public | BindingFlags.Instance)!.GetValue(limit)!;

    private sealed record Row(string Project, string Name, string Amount, string Rule, string InKubernetes);
}
