using System.Text.Json.Nodes;
using MiniKube.Testing.Comparing;
using MiniKube.Testing.Evidence;
using MiniKube.Testing.Findings;
using MiniKube.Testing.Protocol;
using MiniKube.Testing.Reporting;

namespace MiniKube.Testing.Tests.Exploring;

/// <summary>What a report shows beside its verdict.</summary>
public sealed class EvidenceTests
{
    [Fact]
    public void The_writes_shown_are_those_at_the_fault_and_a_repeated_refusal_is_counted()
    {
        var run = Writes.RunOf(
        [
            .. Creations("early", 20), "operator create secrets hit",
            .. Creations("late", 20).SelectMany(line => new[] { "operator update widgets w Conflict", line }),
        ]);

        var lines = Excerpts.OfWrites(run with { Hit = run.Writes[20] });

        Assert.Equal(["operator: create pods default/early19", "operator: create secrets default/hit",
            "operator: update widgets default/w: Conflict (20 times)", "operator: create pods default/late0"], lines[3..7]);
        Assert.Equal("(11 other writes left out)", lines[^1]);
        Assert.Equal("operator: create pods default/late19", Excerpts.OfWrites(run)[^1]);
    }

    [Fact]
    public void An_error_long_after_the_fault_is_shown_once()
    {
        string[] log = [.. Creations("early", 20), .. Creations("late", 30), "10:01 ERROR no quorum", "10:02 ERROR no quorum", "idle"];

        var lines = Excerpts.OfLog(new([], log) { FaultLine = 20 });

        Assert.Equal([log[16], log[20], "10:01 ERROR no quorum (2 times)"], new[] { lines[0], lines[4], lines[^2] });
    }

    /// <summary>The first step has worked. Each write of the second is <c>AUTHOR VERB</c>.</summary>
    [Theory]
    [InlineData("Scenario patch, Operator update", null)]
    [InlineData("Scenario delete, Kubernetes delete", null)]
    [InlineData("", "Nothing changed in step 2")]
    [InlineData("Scenario patch", "The operator changed nothing in step 2")]
    [InlineData("Scenario delete", "The operator changed nothing in step 2")]
    [InlineData("Scenario patch, Operator refused", "The operator changed nothing in step 2")]
    [InlineData("Scenario patch, Scenario patch, Operator update", "The operator changed nothing after the scenario's edit of widgets w")]
    public void A_step_that_changes_nothing_gets_a_warning(string second, string? warning)
    {
        var warnings = Warnings.OfGoodRun(Writes.RunOf(),
            [new("start", []), StepOf("step 1", "Scenario create, Operator create"), StepOf("step 2", second)], new());

        Assert.Equal(warning is null ? [] : [warning], warnings.Select(text => text.Split('.', ',')[0]));
    }

    [Theory]
    [InlineData("pin 7Q3z, password <secret>", true)]
    [InlineData("hash a7Q3z9 is true", false)]
    public void A_value_that_is_too_short_to_hide_gets_a_warning_if_it_is_shown(string line, bool isShown)
    {
        var secrets = new SecretValues();
        Array.ForEach(["7Q3z", "true", "k9Xw2"], secrets.AddText);

        var warnings = Warnings.OfSecrets([new([], [line])], secrets).ToList();

        Assert.Equal(isShown, warnings.Count == 1);
        Assert.DoesNotContain("7Q3z", string.Concat(warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void A_value_is_hidden_even_if_its_text_was_cut_off()
    {
        var (secrets, token) = (new SecretValues(), string.Concat(Enumerable.Repeat("token", 300)));
        secrets.AddText(token);

        Assert.Equal(("echo <secret>", "a token"), (secrets.Hide($"echo {token}"[..1000]), secrets.Hide("a token")));
    }

    [Fact]
    public void Unused_permissions_are_listed_by_role_and_a_wildcard_with_its_use()
    {
        var grants = Permissions.Grants(
            Items("""
                [{"metadata":{},"roleRef":{"kind":"ClusterRole","name":"all"},
                  "subjects":[{"kind":"ServiceAccount","namespace":"n","name":"op"}]},
                {"metadata":{"namespace":"n"},"roleRef":{"kind":"Role","name":"own"},"subjects":[{"kind":"ServiceAccount","name":"op"}]},
                {"metadata":{"namespace":"m"},"roleRef":{"kind":"Role","name":"own"},"subjects":[{"kind":"ServiceAccount","name":"op"}]}]
                """),
            Items("""
                [{"metadata":{"name":"all"},"rules":[{"apiGroups":[""],"resources":["pods"],"verbs":["list","watch","delete"]},
                  {"apiGroups":["apps"],"resources":["deployments","deployments/scale"],"verbs":["*"]}]},
                {"metadata":{"name":"own","namespace":"n"},"rules":[{"apiGroups":[""],"resources":["pods"],"verbs":["watch"]}]},
                {"metadata":{"name":"own","namespace":"m"},"rules":[{"apiGroups":[""],"resources":["secrets"],"verbs":["get"]}]}]
                """), "system:serviceaccount:n:op");

        Assert.Equal(
            [
                "ClusterRole all: deployments.apps: * (used only for create)", "ClusterRole all: deployments.apps/scale: *",
                "ClusterRole all: pods: delete", "Role own: pods: watch",
            ],
            Permissions.Unused(grants, [new("watch", "", "pods", ""), new("create", "apps", "deployments", "default")]));

        static List<JsonNode> Items(string json) => [.. JsonNode.Parse(json)!.AsArray().OfType<JsonNode>()];
    }

    [Fact]
    public void An_upgrade_is_judged_by_what_it_does_beyond_its_own_manifests()
    {
        State before = new([Item("deployments.apps op", "1"), Item("pods op-*", "2", owner: "1"), Item("widgets w", "3"),
            Item("statefulsets.apps db", "4", owner: "3"), Item("pods db-0", "5", owner: "4"), Item("services old", "6", owner: "3")]);
        State after = new([Item("deployments.apps op", "1", image: "2"), Item("pods op-*", "7", owner: "1"), Item("widgets w", "3"),
            Item("statefulsets.apps db", "4", owner: "3", image: "2"), Item("pods db-0", "8", owner: "4"), Item("services new", "9")]);
        var run = Writes.RunOf("operator create leases l Forbidden", "user patch deployments.apps op", "user patch widgets w",
            "operator create leases l Forbidden", "operator update widgets w Conflict", "operator update jobs j Invalid",
            "operator update jobs j Invalid");
        run = run with { UpgradeStart = 3 };

        Assert.Equal(
            [
                "statefulsets.apps default/db: spec.template.image changed from 1 to 2", "pods default/db-0 was replaced",
                "services default/old was deleted", "update jobs default/j was refused: Invalid",
            ],
            Disruption.Of(new(1, before), run with { State = after }).Select(disruption => disruption.Change.ToString()));
        Assert.Empty(Disruption.Of(new(1, before), run with { State = before, Writes = [.. run.Writes.Take(5)] }));

        static ObjectState Item(string id, string uid, string? owner = null, string image = "1") =>
            new(id.Split(' ')[0], "default", id.Split(' ')[1], new(StringComparer.Ordinal) { ["spec.template.image"] = image })
            {
                Origin = new(0, 0, 0),
                Identity = new(uid, id.Split(' ')[1], owner),
            };
    }

    private static IEnumerable<string> Creations(string name, int count) =>
        Enumerable.Range(0, count).Select(number => FormattableString.Invariant($"operator create pods {name}{number}"));

    private static StepRecord StepOf(string title, string writes) => new(title,
    [
        .. writes.Split(", ", StringSplitOptions.RemoveEmptyEntries).Select(write => write.Split(' ')).Select((words, index) =>
            new RecordedWrite(Enum.Parse<Author>(words[0]), "", TimeSpan.FromSeconds(index), $"{words[1]} widgets w", "")
            {
                Refusal = words[1] == "refused" ? "403" : null,
                Changes = [new("spec.size", "1", "2")],
            }),
    ]);
}
