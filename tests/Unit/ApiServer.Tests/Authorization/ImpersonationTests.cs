using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Authorization;

public sealed class ImpersonationTests
{
    private const string Node = "system:node:n1";
    private const string OnUser = "impersonate-on:user-info:list pods ;impersonate:user-info users jane";
    private const string OnOwnNode = "impersonate-on:associated-node:list pods ;impersonate:associated-node nodes *";

    private static readonly UserInfo Agent = new()
    {
        Name = "system:serviceaccount:kube-system:agent",
        Extra = new Dictionary<string, IReadOnlyList<string>>(StringComparer.Ordinal) { [UserInfo.NodeOfToken] = ["n1"] },
    };

    [Theory]
    [InlineData(OnUser, "jane", "", "system:authenticated")]
    [InlineData(OnUser + ";impersonate:user-info groups dev", "jane", "dev", "dev system:authenticated")]
    [InlineData(OnOwnNode, Node, "", "system:nodes system:authenticated")]
    [InlineData("impersonate-on:arbitrary-node:list pods ;impersonate:arbitrary-node nodes n2", "system:node:n2", "",
        "system:nodes system:authenticated")]
    [InlineData("impersonate-on:serviceaccount:list pods ;impersonate:serviceaccount serviceaccounts b", "system:serviceaccount:a:b", "",
        "system:serviceaccounts system:serviceaccounts:a system:authenticated")]
    [InlineData("impersonate users " + Node, Node, "", "system:authenticated")]
    [InlineData("impersonate users jane;impersonate groups system:masters", "jane", "system:masters",
        "system:masters system:authenticated")]
    public async Task A_mode_allows_what_it_names(string grants, string user, string group, string groups)
    {
        var resolved = await ResolveAsync(new Impersonation(new Grants(grants)), user, group);

        Assert.Equal((user, groups), (resolved.Name, string.Join(' ', resolved.Groups)));
    }

    [Theory]
    [InlineData("impersonate:user-info users jane", "jane", "", "cannot impersonate-on:user-info:list resource \"pods\"")]
    [InlineData(OnUser, "john", "", "cannot impersonate:user-info resource \"users\"")]
    [InlineData(OnUser, "jane", "dev", "cannot impersonate:user-info resource \"groups\"")]
    [InlineData(OnUser + ";impersonate:user-info groups system:masters", "jane", "system:masters", "group is not allowed")]
    [InlineData(OnOwnNode, "system:node:n2", "", "cannot impersonate-on:arbitrary-node:list")]
    [InlineData(OnOwnNode, Node, "system:masters", "cannot impersonate resource \"users\"")]
    [InlineData("impersonate-on:user-info:list pods ;impersonate:user-info users " + Node, Node, "", "impersonate-on:associated-node")]
    public async Task A_mode_allows_nothing_else(string grants, string user, string group, string message)
    {
        var error = await Assert.ThrowsAsync<StatusException>(() => ResolveAsync(new Impersonation(new Grants(grants)), user, group));

        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public Task Without_the_gate_the_narrower_verbs_grant_nothing() => Assert.ThrowsAsync<StatusException>(
        () => ResolveAsync(new Impersonation(new Grants(OnUser)) { HasConstraints = false }, "jane", ""));

    private static async Task<UserInfo> ResolveAsync(Impersonation impersonation, string user, string group)
    {
        var http = new DefaultHttpContext { Request = { Method = "GET", Path = "/api/v1/pods" } };
        http.Request.Headers["Impersonate-User"] = user;
        http.Request.Headers["Impersonate-Group"] = group;
        return await impersonation.ResolveAsync(http, Agent, CancellationToken.None);
    }

    /// <param name="grants">Each is a verb, a resource and a name.</param>
    private sealed class Grants(string grants) : IAuthorizer
    {
        public ValueTask<AuthorizationDecision> AuthorizeAsync(AuthorizationAttributes attributes, CancellationToken cancellationToken) =>
            new(grants.Split(';').Contains($"{attributes.Verb} {attributes.Resource} {attributes.Name}")
                ? AuthorizationDecision.Allow()
                : AuthorizationDecision.NoOpinion());
    }
}
