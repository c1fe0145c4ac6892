using System.Text;

namespace MiniKube.Twins.Tests.Common;

/// <summary>Generates the end of the manual's page from the list of differences.</summary>
public sealed class DifferencesPageTests
{
    private static readonly (string Component, string Heading)[] Sections =
        [("scheduler", "Scheduler"), ("controllers", "Controllers"), ("kubelet", "Kubelet"), ("dns", "DNS"), ("proxy", "Proxy")];

    [Fact]
    public void The_manual_shows_the_list()
    {
        var file = Path.Combine(TwinFiles.Folder, "../../docs/reference/decisions.md");
        var page = new StringBuilder(File.ReadAllText(file).Split($"\n## {Sections[0].Heading}\n")[0]);
        foreach (var (component, heading) in Sections)
        {
            page.AppendJoin('\n', "", $"## {heading}", "", "| Name | Kubernetes | MiniKube | Who gains |", "|---|---|---|---|", "");
            foreach (var entry in KnownDifference.All.Where(entry => entry.Component == component))
                page.AppendJoin(" | ", $"| `{entry.Name}`", entry.Kubernetes, entry.MiniKube, $"{entry.Gains} |\n");
        }

        if (Environment.GetEnvironmentVariable("MK_WRITE_DIFFERENCES") is { Length: > 0 }) File.WriteAllText(file, page.ToString());
        Assert.Equal(page.ToString(), File.ReadAllText(file));
    }

    [Fact]
    public void Every_entry_has_a_component_its_own_name_and_a_user_who_gains()
    {
        Assert.Distinct(KnownDifference.All.Select(entry => (entry.Component, entry.Name)));
        Assert.All(KnownDifference.All, entry =>
        {
            Assert.Contains(entry.Component, Sections.Select(section => section.Component));
            Assert.DoesNotContain([entry.Name, entry.Kubernetes, entry.MiniKube, entry.Gains], string.IsNullOrWhiteSpace);
        });
    }
}
