using MiniKube.ApiServer.Tests.Storage;
using MiniKube.ControlPlane.ApiServer.Http.Reading;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.Machinery.Api.Selectors;

namespace MiniKube.ApiServer.Tests.Http;

public sealed class ListPageTests
{
    private static readonly SortedObjects All = SortedObjects.From(
        [.. from ns in new[]
        {
            "a", "b", "c",
        } from name in new[] { "1", "2", "3" } select StoredObjects.ConfigMap(ns, name,
            labels: name == "2" ? """{"even":"yes"}""" : "{}")]);

    [Theory]
    [InlineData("", "", "a/1 a/2, 7 more: a/3 b/1, 5 more: b/2 b/3, 3 more: c/1 c/2, 1 more: c/3")]
    [InlineData("b", "", "b/1 b/2, 1 more: b/3")]
    [InlineData("", "even=yes", "a/2 b/2, more: c/2")]
    public void PagesGoOnWhereTheLastEnded(string ns, string selector, string expected)
    {
        ObjectFilter filter = Filter(ns, selector);
        var told = new List<string>();
        string? from = null;
        do
        {
            var page = ListPage.Cut(filter, All, from, 9, 2);
            from = page.Continue is null ? null : ContinueToken.Decode(page.Continue).Start;
            told.Add(string.Join(' ', page.Items.Select(i => i.Key))
                + (from is null ? "" : page.Remaining is { } left ? $", {left} more" : ", more"));
        }
        while (from is not null);

        Assert.Equal(expected, string.Join(": ", told));
    }

    [Theory]
    [InlineData("", 1, 1499)]
    [InlineData("b", 12, 488)]
    [InlineData("b", 499, 1)]
    [InlineData("c", 300, 200)]
    public void TheRestOfALongListIsCounted(string ns, int limit, int remaining)
    {
        var many = SortedObjects.From(
            [.. from n in "abc" from i in Enumerable.Range(100, 500) select StoredObjects.ConfigMap($"{n}", $"{i}")]);

        Assert.Equal(remaining, ListPage.Cut(Filter(ns, ""), many, null, 9, limit).Remaining);
    }

    [Theory]
    [InlineData("a/1")]
    [InlineData("../a/1")]
    [InlineData("0")]
    public void NoTokenLeadsIntoAnotherNamespace(string from) =>
        Assert.All(ListPage.Cut(Filter("b", ""), All, from, 9, 0).Items, i => Assert.Equal("b", i.Namespace));

    private static ObjectFilter Filter(string ns, string selector) =>
        new(StoredObjects.ConfigMaps, ns, Selector.Parse(selector), FieldSelector.Parse(""));
}
