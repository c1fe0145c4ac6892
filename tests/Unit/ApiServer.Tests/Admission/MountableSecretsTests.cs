using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using static MiniKube.ApiServer.Tests.Fakes.Requests;

namespace MiniKube.ApiServer.Tests.Admission;

public sealed class MountableSecretsTests
{
    private readonly InMemoryObjects _objects = new InMemoryObjects()
        .With("", "serviceaccounts", """{"metadata":{"name":"lax","namespace":"default"}}""")
        .With("", "serviceaccounts", """
            {"metadata":{"name":"strict","namespace":"default","annotations":{"kubernetes.io/enforce-mountable-secrets":"true"}},
             "secrets":[{"name":"own"}],"imagePullSecrets":[{"name":"own"}]}
            """);

    [Theory]
    [InlineData(""" "volumes":[{"name":"v","secret":{"secretName":"NAME"}}] """, "volume with secret.secretName")]
    [InlineData(""" "imagePullSecrets":[{"name":"NAME"}] """, "imagePullSecrets[0].name")]
    [InlineData(""" "containers":[{"name":"c","env":[{"name":"A","valueFrom":{"secretKeyRef":{"name":"NAME","key":"k"}}}]}] """,
        "container c with envVar A referencing secret.secretName")]
    [InlineData(""" "initContainers":[{"name":"c","envFrom":[{"secretRef":{"name":"NAME"}}]}] """,
        "init container c with envFrom referencing secret.secretName")]
    [InlineData(""" "ephemeralContainers":[{"name":"c","envFrom":[{"secretRef":{"name":"NAME"}}]}] """,
        "ephemeral container c with envFrom referencing secret.secretName", "ephemeralcontainers")]
    public async Task An_account_can_restrict_its_pods_to_its_own_secrets(string spec, string use, string subresource = "")
    {
        await ValidateAsync("strict", "own");
        await ValidateAsync("lax", "other");
        var refusal = await Assert.ThrowsAsync<StatusException>(() => ValidateAsync("strict", "other"));
        Assert.StartsWith(
            $"pods \"p\" is forbidden: {use}=\"other\" is not allowed because service account strict does not reference that ",
            refusal.Message, StringComparison.Ordinal);

        Task ValidateAsync(string account, string secret)
        {
            var fields = spec.Replace("NAME", secret, StringComparison.Ordinal);
            var pod = $$"""{"metadata":{"name":"p"},"spec":{"serviceAccountName":"{{account}}",{{fields}} } }""";
            var operation = subresource.Length == 0 ? AdmissionOperation.Create : AdmissionOperation.Update;
            var write = Write(_objects, "pods", pod, operation: operation, subresource: subresource);
            return new ServiceAccountPlugin(TimeProvider.System).ValidateAsync(write, default).AsTask();
        }
    }

    [Theory]
    [InlineData("""{"metadata":{"name":"p"},"spec":{}}""", "no service account specified")]
    [InlineData("""{"metadata":{"name":"p"},"spec":{"serviceAccountName":"missing"}}""", "error looking up service account")]
    [InlineData("""{"metadata":{"name":"p","annotations":{"kubernetes.io/config.mirror":"a"}},"spec":{"serviceAccountName":"lax"}}""",
        "a mirror pod may not reference service accounts")]
    public async Task The_account_of_a_mutated_pod_is_checked_again(string pod, string why)
    {
        var write = Write(_objects, "pods", pod);
        write.Context.IsMutated = true;
        var refusal = await Assert.ThrowsAsync<StatusException>(
            () => new ServiceAccountPlugin(TimeProvider.System).ValidateAsync(write, default).AsTask());
        Assert.Contains(why, refusal.Message, StringComparison.Ordinal);
    }
}
