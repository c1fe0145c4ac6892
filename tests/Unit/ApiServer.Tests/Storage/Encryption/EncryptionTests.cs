using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Configuration;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.ControlPlane.ApiServer.Storage.Encryption;
using MiniKube.Machinery.Hosting.Options;
using Mvccpb;

namespace MiniKube.ApiServer.Tests.Storage.Encryption;

/// <summary>The configuration file and the providers whose keys it contains.</summary>
public sealed class EncryptionTests : IDisposable
{
    internal const string Key1 = "{name: one, secret: MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=}";
    internal const string Key2 = "{name: two, secret: ZmVkY2JhOTg3NjU0MzIxMGZlZGNiYTk4NzY1NDMyMTA=}";

    private const string Gcm = "{aesgcm: {keys: [" + Key1 + "]}}";
    private const string Path = "/registry/secrets/default/a";

    private static readonly byte[] Plain = """{"data":"confidential"}"""u8.ToArray();
    private static readonly ResourceDescriptor Secrets = Resource("", "secrets");

    private readonly TestFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("aesgcm")]
    [InlineData("aescbc")]
    [InlineData("secretbox")]
    public async Task Values_are_encrypted_with_the_first_key_and_never_twice_alike(string provider)
    {
        using var encryption = Load($"{{resources: [secrets], providers: [{{{provider}: {{keys: [{Key2}, {Key1}]}}}}]}}");
        byte[] value = await encryption.EncryptAsync(Secrets, Path, Plain, default);

        Assert.StartsWith($"k8s:enc:{provider}:v1:two:", Encoding.Latin1.GetString(value), StringComparison.Ordinal);
        Assert.DoesNotContain("confidential", Encoding.Latin1.GetString(value), StringComparison.Ordinal);
        Assert.NotEqual(value, await encryption.EncryptAsync(Secrets, Path, Plain, default));
        Assert.Equal(Plain, encryption.Decrypt(Secrets, Stored(value)).Value.ToArray());
    }

    [Theory]
    [InlineData("aesgcm")]
    [InlineData("secretbox")]
    public async Task Every_change_of_a_value_is_detected(string provider)
    {
        using var encryption = Load($"{{resources: [secrets], providers: [{{{provider}: {{keys: [{Key1}]}}}}]}}");
        byte[] value = await encryption.EncryptAsync(Secrets, Path, Plain, default);

        for (int i = 0; i < value.Length; i++)
        {
            byte[] changed = [.. value];
            changed[i] ^= 1;
            Assert.ThrowsAny<CryptographicException>(() => encryption.Decrypt(Secrets, Stored(changed)));
            Assert.ThrowsAny<CryptographicException>(() => encryption.Decrypt(Secrets, Stored(value[..i])));
        }
    }

    [Fact]
    public async Task A_value_cannot_be_copied_to_another_object()
    {
        using var encryption = Load($"{{resources: [secrets], providers: [{Gcm}]}}");
        byte[] value = await encryption.EncryptAsync(Secrets, "/registry/secrets/other/a", Plain, default);

        Assert.ThrowsAny<CryptographicException>(() => encryption.Decrypt(Secrets, Stored(value)));
    }

    [Fact]
    public async Task An_old_key_is_not_mistaken_for_a_new_one_of_the_same_name()
    {
        using var before = Load($"{{resources: [secrets], providers: [{Gcm}]}}");
        byte[] value = await before.EncryptAsync(Secrets, Path, Plain, default);
        string renewed = Key2.Replace("two", "one", StringComparison.Ordinal);

        using var after = Load($"{{resources: [secrets], providers: [{{aesgcm: {{keys: [{renewed}]}}}}, {Gcm}]}}");

        Assert.NotEqual(after.CurrentKey(Secrets), after.Decrypt(Secrets, Stored(value)).Key);
    }

    [Fact]
    public void Unencrypted_values_need_the_provider_identity()
    {
        using var with = Load($"{{resources: [secrets], providers: [{Gcm}, {{identity: {{}}}}]}}");
        Assert.Equal("", with.Decrypt(Secrets, Stored(Plain)).Key);

        using var without = Load($"{{resources: [secrets], providers: [{Gcm}]}}");
        Assert.Throws<CryptographicException>(() => without.Decrypt(Secrets, Stored(Plain)));
    }

    [Theory]
    [InlineData("", "configmaps", false)]
    [InlineData("", "pods", true)]
    [InlineData("events.k8s.io", "events", false)]
    [InlineData("apps", "deployments", false)]
    [InlineData("batch", "jobs", true)]
    public void The_first_rule_for_a_resource_counts(string group, string resource, bool isEncrypted)
    {
        using var encryption = Load(
            $"{{resources: [configmaps, events, '*.apps'], providers: [{{identity: {{}}}}]}}, {{resources: ['*.*'], providers: [{Gcm}]}}");

        Assert.Equal(isEncrypted, encryption.CurrentKey(Resource(group, resource)).Length > 0);
    }

    [Theory]
    [InlineData("[secret]", Gcm, "resources[0].resources[0]: Invalid value: \"secret\": the server does not store such a resource")]
    [InlineData("[secrets.v1]", Gcm, "does not store such a resource")]
    [InlineData("['*']", Gcm, "use '*.' to encrypt")]
    [InlineData("['secrets.*']", Gcm, "across groups is not supported")]
    [InlineData("['*.', secrets]", Gcm, "resource \"secrets\" is masked")]
    [InlineData("[secrets]", "", "resources[0].providers: Required value")]
    [InlineData("[secrets]", "{identity: }", "exactly one of")]
    [InlineData("[secrets]", "{identity: {}, aesgcm: {keys: [" + Key1 + "]}}", "exactly one of")]
    [InlineData("[secrets]", "{rot13: {}}", "unknown or unsupported field \"resources[0].providers[0].rot13\"")]
    [InlineData("[secrets]", "{aesgcm: {keys: [{name: a, secret: hunter22}]}}", "got 6, expected one of [16 24 32]")]
    [InlineData("[secrets]", "{aesgcm: {keys: [{name: a, secret: 'hunter2!'}]}}", "must be base64 encoded")]
    [InlineData("[secrets]", "{aesgcm: {keys: [hunter2]}}", "keys[0]: the value has the wrong type")]
    [InlineData("[secrets]", "{kms: {name: a, endpoint: 'unix:///a'}}", "kms.apiVersion: Unsupported value: \"v1\"")]
    [InlineData("[secrets]", "{kms: {apiVersion: v2, name: a, endpoint: 'http://a'}}", "must be a socket file")]
    [InlineData("[secrets]", "{kms: {apiVersion: v2, cachesize: 1}}", "kms.cachesize")]
    public void Mistakes_are_named_without_the_keys(string resources, string providers, string expected)
    {
        var error = Assert.Throws<ConfigurationException>(() => Load($"{{resources: {resources}, providers: [{providers}]}}"));

        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_changed_file_is_used_unless_it_has_a_mistake()
    {
        using var encryption = Load($"{{resources: [secrets], providers: [{Gcm}]}}");

        _files.Write("encryption.yaml", File($"{{resources: [secrets], providers: [{{secretbox: {{keys: [{Key2}]}}}}]}}"));
        Assert.StartsWith("k8s:enc:secretbox:v1:two:", encryption.CurrentKey(Secrets), StringComparison.Ordinal);
        _files.Write("encryption.yaml", "");
        Assert.StartsWith("k8s:enc:secretbox:v1:two:", encryption.CurrentKey(Secrets), StringComparison.Ordinal);
        Assert.Contains("automatic_reloads_total{status=\"failure\"} 1", _files.Instruments.Metrics.Render(), StringComparison.Ordinal);
    }

    internal static string File(string rules) =>
        $"apiVersion: apiserver.config.k8s.io/v1\nkind: EncryptionConfiguration\nresources: [{rules}]";

    private static ResourceDescriptor Resource(string group, string resource) =>
        ResourceTable.All.Single(r => r.Group == group && r.Resource == resource);

    private static KeyValue Stored(byte[] value, string path = Path) =>
        new() { Key = ByteString.CopyFromUtf8(path), Value = ByteString.CopyFrom(value) };

    private StoreEncryption Load(string rules) =>
        new(new EncryptionOptions { ConfigFile = _files.Write("encryption.yaml", File(rules)), AutomaticReload = true },
            _files.Instruments);
}
