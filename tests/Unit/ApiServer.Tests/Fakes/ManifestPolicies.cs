using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.ApiServer.Tests.Fakes;

/// <summary>The admission policies of a manifest in deploy.</summary>
internal static class ManifestPolicies
{
    public static void AddTo(InMemoryObjects objects, string file)
    {
        var manifest = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "manifests", file))
            .Replace("$(VOLUMES_DIR)", "/volumes", StringComparison.Ordinal);
        foreach (var obj in YamlDocuments.Parse(manifest).Select(d => d.AsObject()))
        {
            var resource = (string?)obj["kind"] switch
            {
                "ValidatingAdmissionPolicy" => "validatingadmissionpolicies",
                "ValidatingAdmissionPolicyBinding" => "validatingadmissionpolicybindings",
                _ => null,
            };
            if (resource is null) continue;
            if (resource == "validatingadmissionpolicies") Defaulter.Apply(obj, SchemaRegistry.For<ValidatingAdmissionPolicy>());
            objects.With("admissionregistration.k8s.io", resource, obj.ToJsonString());
        }
    }

    public static ValidatingPolicies Plugin(InMemoryObjects objects, IAuthorizer? authorizer = null) =>
        new(objects, authorizer ?? new Nobody(), new ServedResources(null!, ResourceTable.All));

    private sealed class Nobody : IAuthorizer
    {
        public ValueTask<AuthorizationDecision> AuthorizeAsync(AuthorizationAttributes attributes, CancellationToken cancellationToken) =>
            ValueTask.FromResult(AuthorizationDecision.NoOpinion());
    }
}
