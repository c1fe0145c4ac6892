using System.Text.Json.Nodes;
using MiniKube.Cli.Mk;
using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Commands.Verbs;
using MiniKube.Cli.Mk.Describing;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Manifests;

namespace MiniKube.Mk.Tests;

public sealed class PrintingTests
{
    private static readonly ResourceType Pods = BuiltInResources.Of<Pod>();

    [Fact]
    public void A_screen_keeps_its_first_lines() => Assert.Equal($"{new string('a', 39)}…\nb\n(3 more lines in a taller window)\n",
        TerminalText.Crop($"{new string('a', 41)}\nb\nc\nd\ne\n", width: 40, height: 4));

    [Theory]
    [InlineData(0, "0s")]
    [InlineData(119, "119s")]
    [InlineData(125, "2m5s")]
    [InlineData(600, "10m")]
    [InlineData(3600 * 3, "3h")]
    [InlineData((3600 * 5) + 120, "5h2m")]
    [InlineData(86400 * 3, "3d")]
    [InlineData((86400 * 3) + 7200, "3d2h")]
    [InlineData(86400 * 800, "2y70d")]
    [InlineData(86400 * 3000, "8y")]
    public void Age_is_short(int seconds, string expected) => Assert.Equal(expected, Age.Short(TimeSpan.FromSeconds(seconds)));

    [Fact]
    public void Columns_are_as_wide_as_their_widest_cell() =>
        Assert.Equal("NAME   AGE\na      1s\nlong   2s\n", TextTable.Format(["NAME", "AGE"], [["a", "1s"], ["long", "2s"]]));

    [Fact]
    public void One_wide_cell_does_not_multiply_the_output()
    {
        var wide = new string('x', 10_000);
        var table = TextTable.Format([wide, "B"], Enumerable.Repeat<string[]>(["a", "b"], 1000));
        Assert.StartsWith($"{wide}   B\n", table, StringComparison.Ordinal);
        Assert.InRange(table.Length, 0, 300_000);
        var text = new TabbedText().Add(0, $"{wide}\tx{string.Concat(Enumerable.Repeat("\n\tx", 1000))}");
        Assert.InRange(text.ToString().Length, 0, 2_000_000);
    }

    [Theory]
    [InlineData("""{"kind":"Thing","items":1,"metadata":{"name":"a","creationTimestamp":"1970-01-01T00:00:00Z"}}""", "a 45s")]
    [InlineData("""{"kind":"ThingList","items":[{"metadata":{"name":"a"}}]}""", "a <unknown>")]
    [InlineData("""{"kind":"ThingList","items":null}""", "")]
    public void A_response_that_is_not_a_table_shows_names_and_ages(string answer, string cells)
    {
        var table = new ServerTable(ServerTable.OrDefault(JsonNode.Parse(answer)!.AsObject(), DateTimeOffset.UnixEpoch.AddSeconds(45)));
        var options = new TableOptions(false, false, false);
        Assert.Equal(["NAME", "AGE"], table.Header(options));
        Assert.Equal(cells, string.Join(' ', table.Body(options).SelectMany(row => row)));
    }

    [Fact]
    public void A_cell_ends_at_its_first_line_break()
    {
        var table = JsonNode.Parse("""{"columnDefinitions": [{"name": "Message"}], "rows": [{"cells": ["real\nforged"]}]}""")!.AsObject();
        Assert.Equal("real...", new ServerTable(table).Body(new TableOptions(false, false, false))[0][0]);
    }

    [Fact]
    public void The_text_of_an_object_cannot_command_the_terminal()
    {
        Assert.Equal("A\n^[]52;\\x07\n", TextTable.Format(["A"], [["\e]52;\a"]]));
        Assert.StartsWith("^[", new TabbedText().Add(0, $"\e{new string('\t', 500_000)}.").ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void The_text_of_an_object_cannot_reorder_a_line() =>
        Assert.Equal("a\\u202eb\\u2066c\u05d0", TerminalText.Escape("a\u202eb\u2066c\u05d0"));

    [Fact]
    public void Yaml_sorts_keys_and_quotes_what_would_read_as_something_else()
    {
        var yaml = PrettyJson.Yaml(
            JsonNode.Parse(
                """{"b": "true", "a": [{"num": 1, "s": "x"}], "c": "1.5", "d": {}, "e": "two\nlines\n", "f": "plain", "g": null, "h": "2026-01-01"}""")!);
        Assert.Equal("a:\n- num: 1\n  s: x\nb: \"true\"\nc: \"1.5\"\nd: {}\ne: |\n  two\n  lines\nf: plain\ng: null\nh: \"2026-01-01\"\n",
            yaml);
    }

    [Fact]
    public void Output_formats_name_and_custom_columns()
    {
        var list = JsonNode.Parse(
            """{"kind": "List", "items": [{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "a"}}, {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "b", "namespace": "x"}}]}""")!.AsObject();
        Assert.Equal("pod/a\npod/b\n", OutputOption.Format("name", list, _ => Pods));
        Assert.Equal("N     NS\na     <none>\nb     x\n",
            OutputOption.Format("custom-columns=N:.metadata.name,NS:.metadata.namespace", list, _ => Pods));
        Assert.Contains("unable to match a printer suitable for the output format \"xml\"",
            Assert.Throws<CommandException>(() => OutputOption.Format("xml", list, _ => Pods)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Description_hides_a_secrets_data()
    {
        var secret =
            JsonNode.Parse(
                """{"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "s", "namespace": "n"}, "data": {"password": "aHVudGVyMg=="}}""")!.AsObject();
        var text = ConfigurationDescription.Secret(ApiJson.FromDocument<Secret>(secret)).ToString();
        Assert.Contains("password:  7 bytes", text, StringComparison.Ordinal);
        Assert.DoesNotContain("aHVudGVyMg", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("po", true)]
    [InlineData("pod", true)]
    [InlineData("Pod", true)]
    [InlineData("pods.apps", false)]
    [InlineData("podz", false)]
    public void Resource_answers_to_its_names(string word, bool expected) => Assert.Equal(expected, new[] { Pods }.Find(word) is not null);

    [Theory]
    [InlineData("gpu=yes:NoSchedule", "gpu", "yes", "NoSchedule", false)]
    [InlineData("gpu:NoExecute-", "gpu", null, "NoExecute", true)]
    [InlineData("gpu-", "gpu", null, null, true)]
    public void Taint_is_read(string word, string key, string? value, string? effect, bool removes) =>
        Assert.Equal(new TaintChange(key, value, effect, removes), TaintChange.Parse(word));

    [Theory]
    [InlineData("gpu=yes:Never", "invalid taint effect: Never")]
    [InlineData("gpu=yes", "invalid taint spec: gpu=yes")]
    public void Taint_is_refused(string word, string words) =>
        Assert.Contains(words, Assert.Throws<CommandLineException>(() => TaintChange.Parse(word)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData(3, 3, 3, 3, "successfully rolled out", true)]
    [InlineData(3, 1, 4, 3, "1 out of 3 new replicas have been updated...", false)]
    [InlineData(3, 3, 4, 3, "1 old replicas are pending termination...", false)]
    [InlineData(3, 3, 3, 2, "2 of 3 updated replicas are available...", false)]
    public void Rollout_is_told_in_words(int wanted, int updated, int all, int available, string words, bool done)
    {
        var deployment =
            JsonNode.Parse(
                $$$"""{"metadata": {"name": "web", "generation": 2}, "spec": {"replicas": {{{wanted}}}}, "status": {"observedGeneration": 2, "updatedReplicas": {{{updated}}}, "replicas": {{{all}}}, "availableReplicas": {{{available}}}}}""")!.AsObject();
        var status = RolloutStatus.Of(ApiJson.FromDocument<Deployment>(deployment));
        Assert.Contains(words, status.Text, StringComparison.Ordinal);
        Assert.Equal(done, status.IsDone);
    }

    [Theory]
    [InlineData("90s", 90)]
    [InlineData("1h30m", 5400)]
    [InlineData("0s", 0)]
    [InlineData("0", 0)]
    public void Duration_is_read(string text, int seconds) => Assert.Equal(TimeSpan.FromSeconds(seconds), ShortDuration.Parse(text));

    [Fact]
    public void Duration_is_refused() => Assert.Throws<CommandException>(() => ShortDuration.Parse("soon"));
}
