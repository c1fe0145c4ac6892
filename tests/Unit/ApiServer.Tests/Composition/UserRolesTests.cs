using MiniKube.ControlPlane.ApiServer.Authorization.Bootstrap;

namespace MiniKube.ApiServer.Tests.Composition;

public sealed class UserRolesTests
{
    [Theory]
    [InlineData("edit", "create")]
    [InlineData("view", "list")]
    public void Events_are_granted_in_both_groups(string role, string verb)
    {
        var rules = UserRoles.All.Single(r => r.Name == $"system:aggregate-to-{role}").Rules;
        var groups = rules.Where(r => r.Resources!.Contains("events") && r.Verbs!.Contains(verb)).SelectMany(r => r.ApiGroups!);
        Assert.Equal(["", "events.k8s.io"], groups);
    }
}
