namespace MiniKube.Architecture.Tests;

/// <summary>Only the store's composition uses its protections and its tuning.</summary>
public sealed class StoreLayerTests() : ProtectionTests("src/ControlPlane/Store");
