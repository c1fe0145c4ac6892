using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Authorization.Rbac;
using MiniKube.ControlPlane.ApiServer.Protections.Admission;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Protections.Admission;

/// <summary>Alice edits Services, Bob may write their status too.</summary>
public sealed class ServiceExternalIPsTests
{
    private const string Group = "rbac.authorization.k8s.io";
    private const string None = """{"metadata":{"name":"web"},"spec":{}}""";
    private const string One = """{"metadata":{"name":"web"},"spec":{"externalIPs":["192.0.2.1"]}}""";
    private const string Two = """{"metadata":{"name":"web"},"spec":{"externalIPs":["192.0.2.1","10.96.0.1"]}}""";

    private readonly InMemoryObjects _objects = new InMemoryObjects()
        .With(Group, "clusterroles", """{"metadata":{"name":"edit"},"rules":[{"verbs":["*"],"apiGroups":[""],"resources":["services"]}]}""")
        .With(Group, "clusterroles",
            """{"metadata":{"name":"balance"},"rules":[{"verbs":["update"],"apiGroups":[""],"resources":["services/status"]}]}""")
        .With(Group, "clusterrolebindings",
            """{"metadata":{"name":"a"},"roleRef":{"kind":"ClusterRole","name":"edit"},"subjects":[{"kind":"User","name":"alice"}]}""")
        .With(Group, "clusterrolebindings",
            """{"metadata":{"name":"b"},"roleRef":{"kind":"ClusterRole","name":"balance"},"subjects":[{"kind":"User","name":"bob"}]}""");

    [Theory]
    [InlineData("alice", null, None, true)]
    [InlineData("alice", null, One, false)]
    [InlineData("alice", One, One, true)]
    [InlineData("alice", Two, One, true)]
    [InlineData("alice", One, Two, false)]
    [InlineData("bob", One, Two, true)]
    public async Task A_new_address_takes_more_than_the_right_to_edit_Services(string user, string? before, string now, bool allowed)
    {
        var operation = before is null ? AdmissionOperation.Create : AdmissionOperation.Update;
        var attributes = Requests.Write(_objects, "services", now, old: before, operation: operation, user: Requests.User(user));
        var error = await Record.ExceptionAsync(
            () => new ServiceExternalIPs(new RbacAuthorizer(_objects)).ValidateAsync(attributes, default).AsTask());
        Assert.Equal(allowed ? null : 403, (error as StatusException)?.Code);
    }
}
