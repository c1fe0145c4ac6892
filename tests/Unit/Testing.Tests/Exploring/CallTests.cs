using MiniKube.Testing.Host.Local;
using MiniKube.Testing.Local;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Tests.Exploring;

/// <summary>The lookups of a local program in the namespace "default", in the order in which a resolver sends their queries.</summary>
public sealed class CallTests
{
    private static readonly string[] SearchPath = [".default.svc.cluster.local", ".svc.cluster.local", ".cluster.local"];

    private readonly CallMap _map = new([], [], ["default"]);
    private readonly Answers _answers = new([new AnswerRule("", "vault", "vault", 8200, LocalPort: 20000)]);

    [Theory]
    [InlineData("vault.vault")]
    [InlineData("vault.vault.svc")]
    [InlineData("vault.vault.svc.cluster.local")]
    public void An_answer_is_found_in_a_namespace_that_does_not_exist(string name) => Assert.Empty(FailuresOf(name));

    [Theory]
    [InlineData("cache", "service/cache", false)]
    [InlineData("cache.default.svc.cluster.local", "service/cache", false)]
    [InlineData("db.shop.svc", "db.shop.svc", false)]
    [InlineData("db.shop.svc.cluster.local", "db.shop.svc.cluster.local", false)]
    [InlineData("db-0.db.shop.svc.cluster.local", "db-0.db.shop.svc.cluster.local", false)]
    [InlineData("example.com", "example.com", true)]
    public void A_lookup_that_fails_is_named_once(string name, string called, bool isOutside) =>
        Assert.Equal([new FailedCall(called) { IsOutside = isOutside }], FailuresOf(name));

    private List<FailedCall> FailuresOf(string name)
    {
        var expanded = SearchPath.Select(domain => name + domain);
        var queries = name.Count(c => c == '.') >= 5 ? expanded.Prepend(name) : expanded.Append(name);
        var lookups = new FailedLookups();
        var failed = queries.Select(query => (Query: query, Result: _map.Resolve(query, _answers)))
            .TakeWhile(query => query.Result.Addresses is null);
        return [.. failed.Select(query => lookups.Add(query.Query, query.Result.Called)).OfType<FailedCall>()];
    }
}
